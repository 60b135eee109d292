using System.CommandLine;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>Compares the rate limit for all instances with that of RedisRateLimiting, and checks the output cache.</summary>
internal static class LimitsCommand
{
    private const int Servers = 3;
    private const int Rounds = 11;
    private const int Evictions = 100;

    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of each load.", 2, 60);
    private static readonly Option<int> s_warmUp = Declare.Number("--warm-up", "The most seconds of load until the servers hardly compile.", 120, 0, 3600);
    private static readonly Option<int> s_keys = Declare.Number("--keys", "The different keys with which to flood a server.", 1_000_000, 2, 100_000_000);
    private static readonly Option<string> s_redis = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
    private static readonly Option<string> s_from = Declare.Text("--from", "The NodeGroups.Benchmarks.dll of another version, to measure that, too.");

    public static Command Create()
    {
        Command command = new("limits", "Measures rate limits beside Redis, and the evictions of the output cache.")
        {
            s_seconds, s_warmUp, s_keys, s_redis, s_from,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken token)
    {
        double seconds = arguments.GetValue(s_seconds);
        string? from = arguments.GetValue(s_from);
        if (from is not null && !File.Exists(from))
        {
            throw new UsageException($"--from: there is no file '{from}'.");
        }

        await using BrokerServer redis = await BrokerServer.StartRedisAsync(arguments.GetValue(s_redis));
        using SessionFarm ours = new(redis: null, token, LimitServer.Name);
        using SessionFarm theirs = new(redis.Address, token, LimitServer.Name);
        using SessionFarm? other = from is null ? null : new(redis: null, token, LimitServer.Name) { Program = Path.GetFullPath(from) };
        SessionFarm[] farms = other is null ? [ours, theirs] : [ours, theirs, other];
        foreach (SessionFarm farm in farms)
        {
            for (int i = 0; i < Servers; i++)
            {
                await farm.AddAsync();
            }
        }

        Console.WriteLine($"{"",-60}{"NodeGroups",12}{"Redis",12}{(other is null ? "" : "--from"),12}".TrimEnd());
        Print("cold: admitted of 60 at once, with a limit of 10", await TakeTurnsAsync(farms, static farm => CountAdmittedAsync(farm, "cold")));
        Print("cold: requests a second, 64 at a time", await TakeTurnsAsync(farms, farm => MeasureRateAsync(farm, seconds, Servers)));
        Print("seconds of the warm-up", await WarmUpAsync(farms, arguments.GetValue(s_warmUp)));
        List<double[]> rounds = [];
        while (rounds.Count < Rounds)
        {
            rounds.Add(await TakeTurnsAsync(farms, farm => MeasureRateAsync(farm, seconds, Servers)));
        }

        Print("warm: requests a second, 64 at a time", farms.Select((_, side) => Median(round => round[side])));
        Print("warm: ours in percent of this side's in the same round", farms.Select((_, side) => Median(round => 100 * round[0] / round[side])));
        Print("warm: admitted of 60 at once, with a limit of 10", await TakeTurnsAsync(farms, static farm => CountAdmittedAsync(farm, "warm")));

        await MeasureMemoryAsync(ours, arguments.GetValue(s_keys));
        Print($"old pages on another server after {Evictions} evictions", await CountOldPagesAsync(ours));
        ours.Freeze(^1);
        Print("one frozen: requests a second, 64 at a time", await MeasureRateAsync(ours, 4 * seconds, Servers - 1));
        return 0;

        double Median(Func<double[], double> figure) => rounds.Select(figure).Order().ElementAt(Rounds / 2);
    }

    private static async Task<double[]> TakeTurnsAsync(SessionFarm[] farms, Func<SessionFarm, Task<double>> measure)
    {
        double[] figures = new double[farms.Length];
        for (int side = 0; side < farms.Length; side++)
        {
            figures[side] = await measure(farms[side]);
        }

        return figures;
    }

    /// <summary>Gives each side the same load until the first hardly compiles any more. Ours has the most code to optimize.</summary>
    /// <returns>The seconds of each side's load.</returns>
    private static async Task<double> WarmUpAsync(SessionFarm[] farms, int mostSeconds)
    {
        TimeSpan round = TimeSpan.FromSeconds(5);
        double seconds = 0;
        bool hasSettled = false;
        while (!hasSettled && seconds < mostSeconds)
        {
            double before = await farms[0].QueryAsync(0, $"/compiled");
            await TakeTurnsAsync(farms, farm => MeasureRateAsync(farm, round.TotalSeconds, Servers));
            hasSettled = Compilation.HasSettled((long)(await farms[0].QueryAsync(0, $"/compiled") - before), processes: 1, round);
            seconds += round.TotalSeconds;
        }

        return seconds;
    }

    private static async Task MeasureMemoryAsync(SessionFarm farm, int keys)
    {
        Print("heap of a server in KiB, before a flood", await farm.QueryAsync(0, $"/heap") / 1024);
        for (int half = 1; half <= 2; half++)
        {
            await farm.QueryAsync(0, $"/flood?name={half}&keys={keys / 2}");
            Print($"heap of that server in KiB, after {half * (keys / 2):N0} keys", await farm.QueryAsync(0, $"/heap") / 1024);
        }
    }

    private static Task<double> MeasureRateAsync(SessionFarm farm, double seconds, int servers) =>
        SessionServer.RepeatAsync(64, seconds, number => farm.VisitAsync((int)(number % servers), $"/limited?key={number % 1000}&limit=1000000"));

    private static async Task<double> CountAdmittedAsync(SessionFarm farm, string key) =>
        (await Task.WhenAll(Enumerable.Range(0, 60).Select(number => farm.VisitAsync(number % Servers, $"/limited?key={key}&limit=10"))))
            .Count(static answer => answer == LimitServer.Admitted);

    private static async Task<int> CountOldPagesAsync(SessionFarm farm)
    {
        int old = 0;
        for (int i = 0; i < Evictions; i++)
        {
            string before = await farm.VisitAsync((i + 1) % Servers, "/page");
            if (before != await farm.VisitAsync((i + 1) % Servers, "/page"))
            {
                // The message of the last eviction has come after its call, or the page was not stored yet.
                before = await farm.VisitAsync((i + 1) % Servers, "/page");
            }

            await farm.VisitAsync(i % Servers, "/evict");
            old += before == await farm.VisitAsync((i + 1) % Servers, "/page") ? 1 : 0;
        }

        return old;
    }

    private static void Print(string name, params IEnumerable<double> figures) =>
        Console.WriteLine($"{name,-60}{string.Concat(figures.Select(static figure => $"{figure,12:N0}"))}");
}
