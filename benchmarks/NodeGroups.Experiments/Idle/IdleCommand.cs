using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>idle</c>: the cost of a process with many nodes over TCP on loopback that know each other
/// and have nothing to do but to watch over each other.</summary>
internal static class IdleCommand
{
    private static readonly Option<int> s_nodes = Declare.Number("--nodes", "The number of nodes.", 100, 1, 1000);

    private static readonly Option<int> s_settle =
        Declare.Number("--settle", "The seconds to wait before the measurement.", 10, 0, 3600);

    private static readonly Option<int> s_seconds = Declare.Number("--seconds", "How long it measures.", 20, 1, 3600);

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object instead of a sentence.");

    public static Experiment Command { get; } = new(
        "idle",
        "Measures the cost of many idle nodes in one process.",
        [s_nodes, s_settle, s_seconds, s_json],
        RunAsync)
    {
        Details = """
            It starts nodes over TCP on loopback in this process, and measures processor time, memory and allocations
            while they only monitor each other.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        int count = arguments.GetValue(s_nodes);
        int settle = arguments.GetValue(s_settle);
        int seconds = arguments.GetValue(s_seconds);

        List<Node> nodes = [];
        try
        {
            error.WriteLine($"starting {count} nodes over TCP");
            await StartAsync(nodes, count);
            await Task.Delay(TimeSpan.FromSeconds(settle));
            error.WriteLine($"watching them for {seconds} s");
            IdleCost cost = await MeasureAsync(count, TimeSpan.FromSeconds(seconds));
            output.WriteLine(json ? ResultJson.Write(cost) : Describe(cost));
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }

        return 0;
    }

    private static async Task StartAsync(List<Node> nodes, int count)
    {
        nodes.Add(await Node.StartAsync(new NodeOptions { Name = "n0" }));
        nodes.AddRange(await Task.WhenAll(Enumerable.Range(1, count - 1).Select(number => Node.StartAsync(
            new NodeOptions { Name = $"n{number}", Seeds = { nodes[0].Address } }).AsTask())));
        foreach (Node node in nodes)
        {
            await node.All.WaitForMembersAsync(count);
        }
    }

    private static async Task<IdleCost> MeasureAsync(int nodes, TimeSpan span)
    {
        using Process self = Process.GetCurrentProcess();
        TimeSpan used = self.TotalProcessorTime;
        long allocated = GC.GetTotalAllocatedBytes();
        long start = Stopwatch.GetTimestamp();
        await Task.Delay(span);
        TimeSpan took = Stopwatch.GetElapsedTime(start);
        self.Refresh();
        return new IdleCost(
            nodes,
            Math.Round(took.TotalSeconds, 2),
            Math.Round(100 * (self.TotalProcessorTime - used) / took, 1),
            Math.Round(self.WorkingSet64 / 1048576.0),
            Math.Round((GC.GetTotalAllocatedBytes() - allocated) / 1024.0 / took.TotalSeconds),
            self.Threads.Count);
    }

    private static string Describe(IdleCost cost) => string.Create(
        CultureInfo.InvariantCulture,
        $"{cost.Nodes} idle nodes in one process, for {cost.Seconds} s: {cost.CorePercent} % of one core, "
        + $"{cost.ResidentMiB} MiB resident, {cost.AllocatedKiBPerSecond} KiB allocated a second, "
        + $"{cost.Threads} threads");

    /// <summary>What was measured.</summary>
    private sealed record IdleCost(
        int Nodes, double Seconds, double CorePercent, double ResidentMiB, double AllocatedKiBPerSecond, int Threads);
}
