using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Trials;

/// <summary>The trial <c>long-run</c>: a simulated cluster that runs for weeks.</summary>
internal static class LongRunCommand
{
    private static readonly Option<int> s_days = Declare.Number("--days", "The number of days.", 30, 2, 3_650);

    private static readonly Option<int> s_nodes =
        Declare.Number("--nodes", "The number of permanent nodes.", 20, 4, 1_000);

    private static readonly Option<int> s_dayHours =
        Declare.Number("--day-hours", "The length of a day. Shorter days have as many faults.", 24, 2, 24);

    private static readonly Option<ulong> s_seed = Declare.Seed();

    public static Experiment Command { get; } = new(
        "long-run",
        "Simulates a cluster under faults for weeks, and checks that its tables do not grow.",
        [s_days, s_nodes, s_dayHours, s_seed],
        Run)
    {
        Details = """
            Each day has the same number of restarts, crashes, partitions, pauses, temporary nodes, messages, calls and
            group changes, at random times. All invariants are checked, and after each day every node must see, reach
            and call all others. It prints the sizes of the nodes' tables after the first and the last day. The exit
            code is 1 if a table has grown or a check failed. The same seed replays the run.
            """,
    };

    private static int Run(ParseResult arguments, TextWriter output, TextWriter error)
    {
        LongRunOptions options = new(
            arguments.GetValue(s_days),
            arguments.GetValue(s_nodes),
            arguments.GetValue(s_seed))
        {
            Day = TimeSpan.FromHours(arguments.GetValue(s_dayHours)),
        };
        Stopwatch watch = Stopwatch.StartNew();
        CultureInfo culture = CultureInfo.InvariantCulture;
        try
        {
            LongRunResult result = LongRun.Run(options, day => error.WriteLine(
                string.Create(culture, $"day {day} ended after {watch.Elapsed.TotalSeconds:0} s")));
            output.Write(result.ToTable(options.Days));
            output.WriteLine(string.Create(
                culture, $"{result.Events:N0} events in {watch.Elapsed.TotalSeconds:0} s: {result.Coverage}"));
            return result.HasGrown ? 1 : 0;
        }
        catch (Exception failure) when (failure is InvariantViolationException or SimulationTimeoutException)
        {
            output.WriteLine(failure.Message);
            return 1;
        }
    }
}
