using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>secured</c>: what a cluster key costs. Plain and secured clusters of real nodes over TCP
/// on loopback take turns in one process.
/// </summary>
internal static class SecuredCommand
{
    private static readonly RpcMethod<byte[], byte[]> Echo = RpcMethod.Create<byte[], byte[]>("echo");
    private static readonly Topic<byte[]> s_news = Topic.Create<byte[]>("news");

    private static readonly Option<int> s_nodes = Declare.Number("--nodes", "The number of nodes.", 100, 3, 500);

    private static readonly Option<int> s_rounds =
        Declare.Number("--rounds", "The number of clusters of each kind. The medians are shown.", 3, 1, 100);

    private static readonly Option<int> s_seconds =
        Declare.Number("--seconds", "The time for each measurement.", 3, 1, 600);

    private static readonly Option<bool> s_json = Declare.Flag("--json", "Print one JSON object instead of a table.");

    public static Experiment Command { get; } = new(
        "secured",
        "Measures the cost of a cluster key.",
        [s_nodes, s_rounds, s_seconds, s_json],
        RunAsync)
    {
        Details = """
            It starts plain and secured clusters of real nodes over TCP on loopback in turn. It compares their start,
            calls between two nodes, and messages of 1 KiB among ten nodes.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        int nodes = arguments.GetValue(s_nodes);
        int rounds = arguments.GetValue(s_rounds);
        int seconds = arguments.GetValue(s_seconds);

        string key = ClusterSecurity.CreateKey();
        await MeasureAsync(null, 3, TimeSpan.FromMilliseconds(200));
        await MeasureAsync(key, 3, TimeSpan.FromMilliseconds(200));
        List<Cost> plain = [];
        List<Cost> secured = [];
        for (int round = 1; round <= rounds; round++)
        {
            error.WriteLine($"round {round} of {rounds}");
            plain.Add(await MeasureAsync(null, nodes, TimeSpan.FromSeconds(seconds)));
            secured.Add(await MeasureAsync(key, nodes, TimeSpan.FromSeconds(seconds)));
        }

        Comparison result = new(nodes, Middle(plain), Middle(secured));
        output.WriteLine(json ? ResultJson.Write(result) : Describe(result));
        return 0;
    }

    /// <summary>Measures the start with all nodes, and the rest with ten: while a large cluster is young, its nodes
    /// still connect to each other.</summary>
    private static async Task<Cost> MeasureAsync(string? key, int count, TimeSpan span)
    {
        long start = Stopwatch.GetTimestamp();
        await using (await Cluster.StartAsync(key, count))
        {
            start = Stopwatch.GetTimestamp() - start;
        }

        await using Cluster ten = await Cluster.StartAsync(key, Math.Min(10, count));
        await CallAsync(ten, callers: 64, TimeSpan.FromSeconds(1));
        return new Cost(
            Math.Round((double)start / Stopwatch.Frequency, 2),
            Math.Round(await CallAsync(ten, callers: 1, span)),
            Math.Round(await CallAsync(ten, callers: 64, span)),
            Math.Round(await GossipAsync(ten, span)));
    }

    /// <summary>Counts the calls a second of some callers that each wait for the reply.</summary>
    private static async Task<double> CallAsync(Cluster cluster, int callers, TimeSpan span)
    {
        byte[] value = new byte[64];
        long start = Stopwatch.GetTimestamp();
        long[] counts = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            long count = 0;
            while (Stopwatch.GetElapsedTime(start) < span)
            {
                await cluster.Nodes[0].CallAsync(cluster.Nodes[1].Address, Echo, value);
                count++;
            }

            return count;
        }));
        return counts.Sum() / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    /// <summary>Counts the deliveries a second while one member publishes 1 KiB at a time, as fast as all receive
    /// it.</summary>
    private static async Task<double> GossipAsync(Cluster cluster, TimeSpan span)
    {
        IReadOnlyList<Node> members = cluster.Nodes;
        IGroup[] groups = await Task.WhenAll(members.Select(node => node.JoinAsync("team").AsTask()));
        foreach (IGroup group in groups)
        {
            await group.WaitForMembersAsync(members.Count);
        }

        const int burst = 64;
        IAsyncEnumerator<Rumor<byte[]>>[] readers =
            [.. groups.Select(group => group.Subscribe(s_news).GetAsyncEnumerator())];
        byte[] value = new byte[1024];
        long deliveries = 0;
        long start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < span)
        {
            for (int i = 0; i < burst; i++)
            {
                await groups[0].GossipAsync(s_news, value);
            }

            await Task.WhenAll(readers.Select(async reader =>
            {
                for (int i = 0; i < burst; i++)
                {
                    await reader.MoveNextAsync();
                }
            }));
            deliveries += burst * members.Count;
        }

        return deliveries / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static Cost Middle(List<Cost> costs) => new(
        Middle(costs, static cost => cost.StartSeconds),
        Middle(costs, static cost => cost.CallsOfOneCaller),
        Middle(costs, static cost => cost.CallsOf64Callers),
        Middle(costs, static cost => cost.Deliveries));

    private static double Middle(List<Cost> costs, Func<Cost, double> value) =>
        costs.Select(value).Order().ElementAt(costs.Count / 2);

    private static string Describe(Comparison result) => string.Create(CultureInfo.InvariantCulture, $"""
        {result.Nodes} nodes, median of all rounds      plain      secured    ratio
        start until all see all, s          {Line(result, static cost => cost.StartSeconds)}
        calls a second, 1 caller            {Line(result, static cost => cost.CallsOfOneCaller)}
        calls a second, 64 callers          {Line(result, static cost => cost.CallsOf64Callers)}
        deliveries a second, 10 members     {Line(result, static cost => cost.Deliveries)}
        """);

    private static string Line(Comparison result, Func<Cost, double> value) => string.Create(
        CultureInfo.InvariantCulture,
        $"{value(result.Plain),9:N2} {value(result.Secured),12:N2} {value(result.Secured) / value(result.Plain),8:N2}");

    private sealed record Cost(
        double StartSeconds, double CallsOfOneCaller, double CallsOf64Callers, double Deliveries);

    /// <summary>Nodes of one cluster that all see each other.</summary>
    private sealed class Cluster(List<Node> nodes) : IAsyncDisposable
    {
        public IReadOnlyList<Node> Nodes => nodes;

        public static async Task<Cluster> StartAsync(string? key, int count)
        {
            List<Node> nodes = [await StartAsync(key, "n0", null)];
            nodes.AddRange(await Task.WhenAll(Enumerable.Range(1, count - 1)
                .Select(number => StartAsync(key, $"n{number}", nodes[0]))));
            foreach (Node node in nodes)
            {
                await node.All.WaitForMembersAsync(count);
            }

            return new Cluster(nodes);
        }

        public async ValueTask DisposeAsync() =>
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));

        private static async Task<Node> StartAsync(string? key, string name, Node? seed)
        {
            NodeOptions options = new()
            {
                Name = name,
                Security = key is null ? ClusterSecurity.InsecurePlainText() : ClusterSecurity.FromKey(key),
            };
            if (seed is not null)
            {
                options.Seeds.Add(seed.Address);
            }

            options.Handle(Echo, static (value, _, _) => ValueTask.FromResult(value));
            return await Node.StartAsync(options);
        }
    }

    private sealed record Comparison(int Nodes, Cost Plain, Cost Secured);
}
