using System.Collections.Concurrent;
using System.CommandLine;
using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Campaign;

/// <summary>Runs <see cref="ScaleScenario"/> for many seeds, and prints the range of each figure.</summary>
internal static class ScaleCommand
{
    public static Command Create()
    {
        Option<int[]> seeds = SeedRange.CreateOption();
        Option<int> nodes = Declare.Number("--nodes", "The number of nodes at the start.", 150, 110, 3000);
        Option<int> processes = Declare.Number("--processes", "The seeds that run at a time.", 2, 1, 256);
        Command command = new("scale", "Checks and measures a large simulated cluster.") { seeds, nodes, processes };
        command.SetAction(arguments => Run(
            SeedRange.Read(arguments, seeds), arguments.GetValue(nodes), arguments.GetValue(processes)));
        return command;
    }

    private static int Run(int[] seeds, int nodes, int atOnce)
    {
        ConcurrentQueue<IReadOnlyList<(string Name, double Value)>> passed = [];
        ParallelLoopResult result = Parallel.ForEach(seeds, new() { MaxDegreeOfParallelism = atOnce }, (seed, loop) =>
        {
            try
            {
                passed.Enqueue(ScaleScenario.Run(seed, nodes));
            }
            catch (Exception failure) when (failure is InvalidOperationException or InvariantViolationException)
            {
                Console.WriteLine($"Seed {seed} failed.");
                Console.WriteLine($"{failure.GetType().Name}: {failure.Message}");
                loop.Stop();
            }
        });
        foreach (IGrouping<string, double> figure in passed.SelectMany(static figures => figures)
            .GroupBy(static figure => figure.Name, static figure => figure.Value))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{figure.Key,-56}{figure.Min(),8:0.##} to {figure.Max():0.##}"));
        }

        Console.WriteLine($"{passed.Count} seeds passed.");
        return result.IsCompleted ? 0 : 1;
    }
}
