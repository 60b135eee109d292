using System.CommandLine;
using System.Runtime;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>Compares the distributed cache with Microsoft's cache for Redis, without and with TLS.</summary>
internal static class SessionsCommand
{
    private const int WarmUps = 3;
    private const int FewKeys = 1000;
    private const int ManyKeys = 100_000;
    private const int KeysBeyondLimit = 160_000;
    private const double Mebibyte = 1 << 20;

    /// <summary>How many times as long as a load the writes last during which memory is sampled.</summary>
    private const int LoadsForMemory = 5;

    private static readonly Option<int> s_servers = Declare.Number("--servers", "The number of instances.", 3, 2, 16);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of each load.", 2, 60);
    private static readonly Option<string> s_redis = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
    private static readonly Option<bool> s_withoutRedis = Declare.Flag("--without-redis", "Measure only NodeGroups.");
    private static readonly Option<double> s_roundTrip = DelayedNetwork.CreateOption();

    public static Command Create()
    {
        Command command = new("sessions", "Measures the distributed cache beside Redis.")
        {
            s_servers, s_seconds, s_redis, s_withoutRedis, s_roundTrip,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken token)
    {
        Console.WriteLine($"{(GCSettings.IsServerGC ? "server" : "workstation")} garbage collector");
        using DelayedNetwork network = new(arguments.GetValue(s_roundTrip));
        if (arguments.GetValue(s_withoutRedis))
        {
            Print([await MeasureOursAsync()]);
            return 0;
        }

        string? program = arguments.GetValue(s_redis);
        using LoopbackCertificate certificate = new();
        await using BrokerServer plain = await BrokerServer.StartRedisAsync(program);
        await using BrokerServer encrypted = await StartEncryptedRedisAsync(program, certificate);
        Console.WriteLine($"Redis {plain.Version}");
        Print(
        [
            await MeasureOursAsync(),
            await MeasureColumnAsync("Redis", () => new SessionFarm(network.Reach(plain.Address), token)),
            await MeasureColumnAsync(
                "Redis, TLS",
                () => new SessionFarm(network.Reach(encrypted.Address), token)
                {
                    RedisCertificateFile = certificate.CertificateFile,
                }),
        ]);
        return 0;

        Task<Column> MeasureOursAsync() =>
            MeasureColumnAsync("NodeGroups", () => new SessionFarm(redis: null, token) { Network = network });

        async Task<Column> MeasureColumnAsync(string title, Func<SessionFarm> createFarm)
        {
            List<Figure> figures = await MeasureAsync(createFarm, arguments, token);
            figures.AddRange(await MeasureRestartAsync(createFarm, arguments));
            return new Column(title, figures);
        }
    }

    private static async Task<BrokerServer> StartEncryptedRedisAsync(string? program, LoopbackCertificate certificate)
    {
        try
        {
            return await BrokerServer.StartRedisAsync(program, certificate);
        }
        catch (UsageException)
        {
            throw new UsageException(
                "redis-server starts without TLS, but not with it. Use --redis to name a build that supports TLS.");
        }
    }

    private static void Print(Column[] columns)
    {
        string titles = string.Concat(columns.Select(static column => $"{column.Title,12}"));
        Console.WriteLine($"{"entries of 1 KiB",-62}{titles}");
        foreach ((int row, Figure figure) in columns[0].Figures.Index())
        {
            IEnumerable<string> cells =
                columns.Select(column => column.Figures[row].Value.ToString(figure.Format, null).PadLeft(12));
            Console.WriteLine($"{figure.Name,-62}{string.Concat(cells)}");
        }
    }

    /// <summary>Stops all servers at once and starts them again, as Docker Compose does. Redis keeps running.</summary>
    private static async Task<Figure[]> MeasureRestartAsync(Func<SessionFarm> createFarm, ParseResult arguments)
    {
        using SessionFarm farm = createFarm();
        await StartAllAsync();
        await farm.QueryAsync(0, $"/fill?keys={ManyKeys}");
        double stop = await farm.StopAllAsync();
        double[] starts = await StartAllAsync();

        // This fails if an entry is missing.
        await farm.QueryAsync(^1, $"/check?keys={ManyKeys}");
        return
        [
            new("restart of all with 100,000 entries: seconds to stop", stop, "N1"),
            new("restart of all: seconds until the first listens", starts.Min(), "N1"),
            new("restart of all: seconds until all listen", starts.Max(), "N1"),
        ];

        Task<double[]> StartAllAsync() => Task.WhenAll(Enumerable.Range(0, arguments.GetValue(s_servers)).Select(_ => farm.AddAsync()));
    }

    private static async Task<List<Figure>> MeasureAsync(
        Func<SessionFarm> createFarm, ParseResult arguments, CancellationToken token)
    {
        (int servers, double seconds) = (arguments.GetValue(s_servers), arguments.GetValue(s_seconds));
        using SessionFarm farm = createFarm();
        double emptyStart = 0;
        for (int i = 0; i < servers; i++)
        {
            emptyStart = await farm.AddAsync();
        }

        double emptyHeap = await farm.QueryAsync(^1, $"/heap");
        long emptyResident = farm.ReadResidentBytes(^1);
        await farm.QueryAsync(0, $"/fill?keys={FewKeys}");
        await farm.VisitAsync(0, "/begin");
        using SessionWriters writers = new(farm.Urls, token);
        await writers.StartAsync();
        List<Figure> figures = [.. await MeasureRatesAsync("cold")];
        for (int i = 0; i < WarmUps; i++)
        {
            await MeasureRatesAsync("warm-up");
        }

        figures.AddRange(await MeasureRatesAsync("warm"));

        await Task.Delay(TimeSpan.FromSeconds(2 * seconds), token);
        double used = farm.ProcessorSeconds;
        await Task.Delay(TimeSpan.FromSeconds(2 * seconds), token);
        figures.Add(new("at rest: % of a core for each instance", 100 * (farm.ProcessorSeconds - used) / (2 * seconds), "N1"));

        farm.Freeze(^1);
        figures.Add(new("one frozen: seconds of the first write", 1 / await farm.QueryAsync(0, $"/fill?keys=1"), "N2"));
        figures.Add(await MeasureRateAsync("one frozen", "write", 64));
        figures.Add(await MeasureRateAsync("one frozen", "read", 64));

        await farm.QueryAsync(0, $"/fill?keys={ManyKeys}");
        const double Data = ManyKeys * SessionServer.ValueBytes;
        figures.Add(new("start: seconds with no entries", emptyStart, "N1"));
        figures.Add(new("start: seconds with 100,000 entries", await farm.AddAsync(), "N1"));
        figures.Add(new("start: added heap, by the data", (await farm.QueryAsync(^1, $"/heap") - emptyHeap) / Data, "N2"));
        figures.Add(new("start: added resident memory, by the data", (farm.ReadResidentBytes(^1) - emptyResident) / Data, "N2"));
        await farm.QueryAsync(^1, $"/read?callers=1&seconds=0.5&keys={ManyKeys}");

        await farm.QueryAsync(0, $"/fill?keys={KeysBeyondLimit}");
        figures.Add(await MeasureRateAsync("full", "write", 64, KeysBeyondLimit));
        figures.Add(new("memory: resident MiB with no entries", emptyResident / Mebibyte, "N0"));
        figures.AddRange(await MeasureFullMemoryAsync(farm, LoadsForMemory * seconds, token));
        return figures;

        async Task<Figure[]> MeasureRatesAsync(string state) =>
        [
            await MeasureRateAsync(state, "write", 1),
            await MeasureRateAsync(state, "write", 64),
            await MeasureRateAsync(state, "read", 64),
            new(
                $"{state}: pages a second that read their session, 64 at a time",
                await SessionServer.RepeatAsync(64, seconds, number => farm.VisitAsync((int)(number % servers), "/page")),
                "N0"),
            new(
                $"{state}: pages a second that write their session, 64 at a time",
                await SessionServer.RepeatAsync(64, seconds, writers.ChangeAsync),
                "N0"),
        ];

        async Task<Figure> MeasureRateAsync(string state, string call, int callers, int keys = FewKeys) => new(
            $"{state}: {call}s a second, {callers} at a time",
            await farm.QueryAsync(0, $"/{call}?callers={callers}&seconds={seconds}&keys={keys}"),
            "N0");
    }

    /// <summary>Samples the resident memory while the first server keeps writing to the full cache.</summary>
    private static async Task<Figure[]> MeasureFullMemoryAsync(
        SessionFarm farm, double seconds, CancellationToken token)
    {
        Task writes = farm.QueryAsync(0, $"/write?callers=64&seconds={seconds}&keys={KeysBeyondLimit}");
        long writer = 0;
        long receiver = 0;
        do
        {
            writer = Math.Max(writer, farm.ReadResidentBytes(0));
            receiver = Math.Max(receiver, farm.ReadResidentBytes(^1));
            await Task.Delay(TimeSpan.FromMilliseconds(100), token);
        }
        while (!writes.IsCompleted);

        await writes;
        return
        [
            new("memory: most resident MiB when full, writing server", writer / Mebibyte, "N0"),
            new("memory: most resident MiB when full, another server", receiver / Mebibyte, "N0"),
        ];
    }

    private sealed record Column(string Title, List<Figure> Figures);
}
