using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Measures what virtual runs cost. Each time includes the start of the run's process.</summary>
internal static class SpeedCommand
{
    public static Command Create()
    {
        Option<double> hours = Declare.Positive("--hours", "The virtual hours of the long run.", 24, 1000);
        Option<int> seeds = Declare.Number("--seeds", "The number of short runs in one process.", 200, 1, 100_000);
        Command command = new("speed", "Measures the speed of virtual time, and the cost of a run.") { hours, seeds };
        command.SetAction(arguments =>
            RunAsync(arguments.GetValue(hours), arguments.GetValue(seeds)).GetAwaiter().GetResult());
        return command;
    }

    private static async Task RunAsync(double hours, int seeds)
    {
        LightScenario startOnly = new(Hosts: 5, TimeSpan.Zero);
        TimeSpan one = await MeasureAsync(() => TestCluster.RunAsync(1, startOnly, LightScenario.RunAsync));
        Console.WriteLine($"one run that only starts five hosts: {one.TotalSeconds:0.00} s");

        TimeSpan many = await MeasureAsync(
            () => TestCluster.RunManyAsync(Enumerable.Range(1, seeds), startOnly, LightScenario.RunAsync));
        Console.WriteLine($"{seeds} such runs with RunManyAsync: {many.TotalMilliseconds / seeds:0.0} ms a seed");

        LightScenario working = startOnly with { Duration = TimeSpan.FromHours(hours) };
        TimeSpan took = await MeasureAsync(() => TestCluster.RunAsync(1, working, LightScenario.RunAsync));
        Console.WriteLine(
            $"{hours} hours of five hosts with a light application: {took.TotalSeconds:0.0} s, "
            + $"{working.Duration / took:0} times real time");
    }

    private static async Task<TimeSpan> MeasureAsync(Func<Task> work)
    {
        long started = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(started);
    }
}
