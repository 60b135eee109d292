using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Benchmarks.Sessions;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Routing;

/// <summary>Compares a forwarded request, which is encrypted, with a hop through YARP, with and without TLS.</summary>
internal static class RoutingCommand
{
    private const int HubClients = 16;
    private const int StalledDownloads = 200;
    private const int Holder = 0;
    private const int Entry = 1;

    /// <summary>A transfer of 50 MB takes as long as about this many other rounds.</summary>
    private const int RoundsPerTransfer = 5;

    /// <summary>Two processes of one program differ by several percent, so one pair cannot show a cost of 3%.</summary>
    private const int ProcessPairs = 9;

    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The rounds of each row.", 35, 1, 1000);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of a load.", 0.05, 60);
    private static readonly Option<int> s_warmUp =
        Declare.Number("--warm-up", "The rounds of each row before the first that counts.", 25, 0, 1000);

    private static readonly Option<double> s_roundTrip = DelayedNetwork.CreateOption();
    private static readonly Option<string> s_only = Declare.Text("--only", "Measure rows with this text.", "");
    private static readonly Option<bool> s_unrouted =
        Declare.Flag("--unrouted", "Instead, measure an endpoint that is not routed, with and without routing.");

    private static readonly Row s_busy = new("small GETs, 32 callers", 32, static (hop, _) => hop.GetAsync("name"));
    private static readonly Row[] s_rows =
    [
        new("small GETs, one caller", 1, static (hop, _) => hop.GetAsync("name")),
        new("small GETs, 16 callers", 16, static (hop, _) => hop.GetAsync("name")),
        s_busy,
        new("small POSTs, one caller", 1, static (hop, _) => hop.PostSmallAsync()),
        new("pages of 50 KB, one caller", 1, static (hop, _) => hop.GetAsync("page")),
        new("hub invocations, one client", 1, static (hop, client) => hop.InvokeAsync(client)),
        new($"hub invocations, {HubClients} clients", HubClients, static (hop, client) => hop.InvokeAsync(client)),
        new("MB of a download of 50 MB", 1, static (hop, _) => hop.GetAsync("download"), IsTransfer: true),
        new("MB of an upload of 50 MB", 1, static (hop, _) => hop.UploadAsync(), IsTransfer: true),
    ];

    public static Command Create()
    {
        Command command = new("routing", "Measures forwarded requests next to a hop through YARP.")
        {
            s_rounds, s_seconds, s_warmUp, s_roundTrip, s_only, s_unrouted,
        };
        command.SetInterruptibleAction(static (arguments, token) =>
        {
            Task run = arguments.GetValue(s_unrouted)
                ? CompareUnroutedAsync(arguments, token)
                : CompareHopsAsync(arguments, token);
            run.GetAwaiter().GetResult();
            return 0;
        });
        return command;
    }

    private static async Task CompareHopsAsync(ParseResult arguments, CancellationToken token)
    {
        using DelayedNetwork network = new(arguments.GetValue(s_roundTrip));
        using SessionFarm farm = new(redis: null, token, RoutingServer.Name) { Network = network };
        await farm.AddAsync();
        await farm.AddAsync();
        await farm.VisitAsync(Holder, "/hold");
        foreach (Uri url in (await farm.VisitAsync(Holder, "/urls")).Split(' ').Select(static url => new Uri(url)))
        {
            await farm.VisitAsync(Entry, $"/target?scheme={url.Scheme}&address={network.Reach(url.Authority)}");
        }

        string entry = farm.Urls[Entry];
        await using HopClient ours = await ConnectAsync($"{entry}/routed", entry + RoutingServer.HubPath);
        await using HopClient encrypted = await ConnectAsync($"{entry}/yarp/https", $"{entry}/yarp/https/hub");
        await using HopClient plain = await ConnectAsync($"{entry}/yarp/http", $"{entry}/yarp/http/hub");
        HopClient[] hops = [ours, encrypted, plain];
        Row[] rows = [.. s_rows.Where(row => row.Name.Contains(arguments.GetValue(s_only)!, StringComparison.Ordinal))];
        foreach (Row row in rows)
        {
            await MeasureAsync(row, hops, arguments.GetValue(s_warmUp), arguments);
        }

        Console.WriteLine($"{"per second",-36}{"NodeGroups",12}{"YARP, TLS",12}{"ratio",8}{"YARP",12}{"ratio",8}");
        foreach (Row row in rows)
        {
            Print(row, await MeasureAsync(row, hops, arguments.GetValue(s_rounds), arguments));
        }

        await PrintCountsAsync(farm, ours);
        Console.WriteLine($"Heap per stalled download: {await MeasureStalledAsync(farm, token):N0} KB");

        async Task<HopClient> ConnectAsync(string prefix, string socketUrl)
        {
            HopClient hop = new(prefix, token);
            for (int client = 0; client < HubClients; client++)
            {
                await hop.ConnectAsync(farm.Urls[Holder], socketUrl);
            }

            return hop;
        }
    }

    private static async Task CompareUnroutedAsync(ParseResult arguments, CancellationToken token)
    {
        List<double[]> rounds = [];
        for (int i = 0; i < ProcessPairs; i++)
        {
            using SessionFarm pair = new(redis: null, token, RoutingServer.Name);
            await pair.AddAsync();
            await pair.AddAsync(RoutingServer.WithoutRouting);
            await using HopClient with = new($"{pair.Urls[0]}/direct", token);
            await using HopClient without = new($"{pair.Urls[1]}/direct", token);
            await MeasureAsync(s_busy, [with, without], s_rows.Length * arguments.GetValue(s_warmUp), arguments);
            rounds.AddRange(await MeasureAsync(s_busy, [with, without], arguments.GetValue(s_rounds), arguments));
        }

        Console.WriteLine($"{"per second",-36}{"routing",12}{"without",12}{"ratio",8}");
        Print(s_busy, rounds);
    }

    /// <returns>Each round's rate of each hop. The rounds are short, because the machine's speed drifts.</returns>
    private static async Task<List<double[]>> MeasureAsync(Row row, HopClient[] hops, int rounds, ParseResult arguments)
    {
        List<double[]> results = [];
        for (int round = 0; round < rounds; round += row.IsTransfer ? RoundsPerTransfer : 1)
        {
            results.Add(new double[hops.Length]);
            foreach ((int index, HopClient hop) in hops.Index())
            {
                Stopwatch time = Stopwatch.StartNew();
                int[] counts = await Task.WhenAll(Enumerable.Range(0, row.Callers).Select(caller => Task.Run(async () =>
                {
                    int count = 0;
                    for (; count == 0 || time.Elapsed.TotalSeconds < arguments.GetValue(s_seconds); count++)
                    {
                        await row.SendAsync(hop, caller);
                    }

                    return count;
                })));
                double units = counts.Sum() * (row.IsTransfer ? RoutingServer.LargeBytes / 1e6 : 1);
                results[^1][index] = units / time.Elapsed.TotalSeconds;
            }
        }

        return results;
    }

    private static void Print(Row row, List<double[]> rounds)
    {
        IEnumerable<string> peers = Enumerable.Range(1, rounds[0].Length - 1).Select(peer =>
            $"{Median(rates => rates[peer]),12:N0}{Median(rates => rates[0] / rates[peer]),8:F2}");
        Console.WriteLine($"{row.Name,-36}{Median(static rates => rates[0]),12:N0}{string.Concat(peers)}");

        double Median(Func<double[], double> select) => rounds.Select(select).Median();
    }

    /// <summary>Prints costs of both instances together that do not depend on the machine.</summary>
    private static async Task PrintCountsAsync(SessionFarm farm, HopClient hop)
    {
        Console.WriteLine($"Frames per small GET: {await CountAsync("frames", 500, () => hop.GetAsync("name")):F2}");
        Console.WriteLine($"Frames per small POST: {await CountAsync("frames", 500, hop.PostSmallAsync):F2}");
        double allocated = await CountAsync("allocated", 2, () => hop.GetAsync("download"));
        Console.WriteLine($"Bytes allocated per downloaded byte: {allocated / RoutingServer.LargeBytes:F2}");

        async Task<double> CountAsync(string what, int requests, Func<Task> request)
        {
            double before = await SumAsync(farm, what);
            for (int i = 0; i < requests; i++)
            {
                await request();
            }

            return (await SumAsync(farm, what) - before) / requests;
        }
    }

    private static async Task<double> SumAsync(SessionFarm farm, string what) =>
        await farm.QueryAsync(Holder, $"/{what}") + await farm.QueryAsync(Entry, $"/{what}");

    /// <returns>The KB that both instances together keep for a download whose client does not read.</returns>
    private static async Task<double> MeasureStalledAsync(SessionFarm farm, CancellationToken token)
    {
        double before = await SumAsync(farm, "heap");
        List<Socket> stalled = [];
        while (stalled.Count < StalledDownloads)
        {
            stalled.Add(new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 });
            await stalled[^1].ConnectAsync(IPAddress.Loopback, new Uri(farm.Urls[Entry]).Port, token);
            await stalled[^1].SendAsync("GET /routed/download HTTP/1.1\r\nHost: shop\r\n\r\n"u8.ToArray(), token);
        }

        // The sockets' buffers fill first.
        double frames;
        do
        {
            frames = await SumAsync(farm, "frames");
            await Task.Delay(TimeSpan.FromSeconds(1), token);
        }
        while (await SumAsync(farm, "frames") - frames > StalledDownloads);

        await farm.VisitAsync(Entry, "/routed/name");
        double during = await SumAsync(farm, "heap");
        stalled.ForEach(static socket => socket.Dispose());
        return (during - before) / StalledDownloads / 1000;
    }

    private sealed record Row(string Name, int Callers, Func<HopClient, int, Task> SendAsync, bool IsTransfer = false);
}
