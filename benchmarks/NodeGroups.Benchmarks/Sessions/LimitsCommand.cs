using System.CommandLine;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>Compares the rate limit for all instances with that of RedisRateLimiting, and checks the output cache.</summary>
internal static class LimitsCommand
{
    private const int Servers = 3;
    private const int WarmUps = 3;
    private const int Evictions = 100;

    public static Command Create()
    {
        Option<double> seconds = Declare.Positive("--seconds", "The time of each load.", 7, 60);
        Option<int> keys = Declare.Number("--keys", "The different keys with which to flood a server.", 1_000_000, 2, 100_000_000);
        Option<string> program = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Command command = new("limits", "Measures rate limits beside Redis, and the evictions of the output cache.") { seconds, keys, program };
        command.SetInterruptibleAction((arguments, token) =>
            RunAsync(arguments.GetValue(program), arguments.GetValue(seconds), arguments.GetValue(keys), token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(string? program, double seconds, int keys, CancellationToken token)
    {
        await using BrokerServer redis = await BrokerServer.StartRedisAsync(program);
        foreach (string? address in (string?[])[redis.Address, null])
        {
            Console.WriteLine(address is null ? "NodeGroups" : "RedisRateLimiting");
            using SessionFarm farm = new(address, token, LimitServer.Name);
            for (int i = 0; i < Servers; i++)
            {
                await farm.AddAsync();
            }

            await MeasureLimitsAsync(farm, seconds);
            if (address is null)
            {
                await MeasureMemoryAsync(farm, keys);
                Print($"old pages on another server after {Evictions} evictions", await CountOldPagesAsync(farm));
                farm.Freeze(^1);
                Print("one frozen: requests a second, 64 at a time", await MeasureRateAsync(farm, seconds, Servers - 1));
            }
        }

        return 0;
    }

    private static async Task MeasureLimitsAsync(SessionFarm farm, double seconds)
    {
        Print("cold: admitted of 60 at once, with a limit of 10", await CountAdmittedAsync(farm, "cold"));
        Print("cold: requests a second, 64 at a time", await MeasureRateAsync(farm, seconds, Servers));
        for (int i = 0; i < WarmUps; i++)
        {
            await MeasureRateAsync(farm, seconds, Servers);
        }

        Print("warm: requests a second, 64 at a time", await MeasureRateAsync(farm, seconds, Servers));
        Print("warm: admitted of 60 at once, with a limit of 10", await CountAdmittedAsync(farm, "warm"));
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

    private static async Task<int> CountAdmittedAsync(SessionFarm farm, string key) =>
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

    private static void Print(string name, double value) => Console.WriteLine($"  {name,-60}{value,12:N0}");
}
