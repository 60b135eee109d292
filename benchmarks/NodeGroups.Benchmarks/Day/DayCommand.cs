using System.CommandLine;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Day;

/// <summary>Shows what the users of a web application notice on a day with deployments and faults, with NodeGroups and with Redis.</summary>
internal static class DayCommand
{
    private static readonly Option<string> s_event = Declare.Choice("--event", "One event in place of all.", [.. DayEvents.All.Select(static one => one.Name)]);
    private static readonly Option<int> s_rate = Declare.Number("--rate", "The requests in a second.", 100, 1, 2000);
    private static readonly Option<int> s_rest = Declare.Number("--rest", "The most seconds of rest after an event.", 30, 20, 600);
    private static readonly Option<int> s_warmUp = Declare.Number("--warm-up", "The most seconds of load until the instances hardly compile.", 120, 0, 600);
    private static readonly Option<int> s_runs = Declare.Number("--runs", "The number of days for each side.", 1, 1, 20);
    private static readonly Option<string> s_plot = Declare.Text("--plot", "The file for the plot of the last run.", "artifacts/day.svg");
    private static readonly Option<string> s_redis = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
    private static readonly Option<bool> s_withoutRedis = Declare.Flag("--without-redis", "Measure only NodeGroups.");

    public static Command Create()
    {
        Command command = new("day", "Takes a web application through deployments and faults, beside Redis. It fails for a broken promise.")
        {
            s_event, s_rate, s_rest, s_warmUp, s_runs, s_plot, s_redis, s_withoutRedis,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken token)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new UsageException("This command sends signals, so it needs Linux or macOS.");
        }

        string plot = arguments.GetRequiredValue(s_plot);
        LinePlot.Check(plot);
        DayPlan plan = new(
            Array.FindAll(DayEvents.All, one => one.Name == (arguments.GetValue(s_event) ?? one.Name)),
            arguments.GetValue(s_rate),
            TimeSpan.FromSeconds(arguments.GetValue(s_rest)),
            TimeSpan.FromSeconds(arguments.GetValue(s_warmUp)));
        string?[] sides = ChooseSides(arguments, plan);
        List<EventResult> results = [];
        for (int day = 0; day < arguments.GetValue(s_runs); day++)
        {
            List<EventResult> run = [];
            foreach (string? redis in sides)
            {
                List<EventResult> side = await DayRun.RunAsync(plan, redis, token);
                DayReport.PrintFindings(side);
                run.AddRange(side);
            }

            DayReport.Draw(run, plot);
            results.AddRange(run);
        }

        DayReport.PrintTable(results);
        Console.WriteLine($"The plot is in {plot}.");
        string[] broken = [.. results.Where(static one => one.BreaksPromise).Select(static one => one.Event.Name).Distinct()];
        Console.WriteLine(broken.Length == 0 ? "NodeGroups has kept its promises." : $"FAILED: a promise is broken in {string.Join(", ", broken)}.");
        return broken.Length == 0 ? 0 : 1;
    }

    /// <returns>Null for NodeGroups, and the path of <c>redis-server</c> for Redis.</returns>
    private static string?[] ChooseSides(ParseResult arguments, DayPlan plan)
    {
        string? redis = arguments.GetValue(s_withoutRedis) ? null : arguments.GetValue(s_redis) ?? BrokerServer.TryFindOnPath("redis");
        if (redis is not null && !File.Exists(redis))
        {
            throw new UsageException($"--redis: there is no file '{redis}'.");
        }

        if (plan.Events is [{ Name: DayEvents.RestartOfRedis }])
        {
            return [redis ?? throw new UsageException("This event needs redis-server.")];
        }

        if (redis is null)
        {
            Console.Error.WriteLine("Without redis-server, this measures only NodeGroups.");
            return [null];
        }

        return [null, redis];
    }
}
