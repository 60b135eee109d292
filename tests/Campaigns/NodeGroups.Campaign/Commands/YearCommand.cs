using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>One long life of a cluster, in which memory must not grow.</summary>
internal static class YearCommand
{
    private const string Mark = "day ";
    private const int Samples = 12;

    /// <summary>The memory that the later samples may have beyond the earlier ones. Retained messages and the number
    /// of running hosts vary by some megabytes.</summary>
    private const long ToleranceBytes = 8 << 20;

    public static Command Create()
    {
        Option<double> days = Declare.Positive("--days", "The virtual days.", 365, 3650);
        Option<int> seed = Declare.Number("--seed", "The random seed.", 1);
        Command command = new("year", "Runs five hosts for a long time with one round of faults after the other, and watches memory.")
        {
            days, seed,
        };
        command.SetAction(arguments =>
        {
            FaultPlan plan = FaultPlan.Dense(TimeSpan.FromDays(arguments.GetValue(days)).TotalMinutes) with
            {
                WorkPace = TimeSpan.FromMinutes(3),
                Hosts = 5,
                Strategy = "auto",
                Selection = Selections.Faults,
            };
            long started = Stopwatch.GetTimestamp();
            TestRun run = TestCluster.RunAsync(arguments.GetValue(seed), plan, LiveAsync).GetAwaiter().GetResult();
            foreach (string line in run.Transcript.Where(static line => line.Contains($"test: {Mark}")))
            {
                Console.WriteLine(line[line.IndexOf(Mark, StringComparison.Ordinal)..]);
            }

            Console.WriteLine(
                $"no violation in {run.Elapsed.TotalDays:0.#} days, which took "
                + $"{Stopwatch.GetElapsedTime(started).TotalMinutes:0.#} minutes");
        });
        return command;
    }

    private static async Task LiveAsync(TestCluster cluster, FaultPlan plan)
    {
        EverythingScenario scenario = new(cluster, plan);
        await scenario.StartAsync();
        List<(TimeSpan At, long Faults, long Bytes)> samples = [];
        for (int i = 1; i <= Samples; i++)
        {
            while (cluster.Elapsed < plan.Duration * i / Samples)
            {
                await scenario.RunRoundAsync();
            }

            samples.Add((cluster.Elapsed, scenario.Incidents.Values.Sum(), GC.GetTotalMemory(forceFullCollection: true)));
        }

        // Written last, as the transcript keeps only its latest lines.
        samples.ForEach(
            one => cluster.Log($"{Mark}{one.At.TotalDays:0.0}: {one.Faults} faults, {one.Bytes / 1e6:0.0} MB"));
        long growth = samples[(Samples * 2 / 3)..].Min(static one => one.Bytes)
            - samples[..(Samples / 3)].Max(static one => one.Bytes);
        if (growth > ToleranceBytes)
        {
            throw new InvalidOperationException($"Memory has grown by {growth / 1e6:0.0} MB.");
        }
    }
}
