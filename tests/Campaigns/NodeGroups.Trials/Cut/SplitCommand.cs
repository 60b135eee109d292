using System.CommandLine;
using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace NodeGroups.Trials;

/// <summary>The trial <c>split</c>: how soon simulated halves of a cluster are one again when no seed node is
/// left.</summary>
internal static class SplitCommand
{
    private static readonly int[] s_halves = [1, 2, 5, 10];

    private static readonly Option<int> s_minutes = Declare.Number("--minutes", "The length of the cut.", 60, 1, 1_440);

    private static readonly Option<int> s_runs =
        Declare.Number("--runs", "The number of runs of each size. Their random seeds count up from 1.", 6, 1, 1_000);

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object for each size instead of a table.");

    public static Experiment Command { get; } = new(
        "split",
        "Measures how soon simulated halves form one cluster again without a seed node.",
        [s_minutes, s_runs, s_json],
        (arguments, output, _) => Run(arguments, output))
    {
        Details = """
            It simulates a cluster whose only seed node has crashed, and cuts the other nodes into two halves for a
            time. It prints how long after the end of the cut every node sees all others again. The exit code is 1 if
            this takes longer than two minutes.
            """,
    };

    private static int Run(ParseResult arguments, TextWriter output)
    {
        bool json = arguments.GetValue(s_json);
        TimeSpan cut = TimeSpan.FromMinutes(arguments.GetValue(s_minutes));
        int runs = arguments.GetValue(s_runs);
        if (!json)
        {
            output.WriteLine("seconds until all see each other");
            output.WriteLine($"{"nodes",-8} {"shortest",9} {"median",9} {"longest",9}");
        }

        try
        {
            foreach (int half in s_halves)
            {
                SplitFigures figures = Measure(half, cut, runs);
                output.WriteLine(json ? ResultJson.Write(figures) : Describe(figures));
            }

            return 0;
        }
        catch (SimulationTimeoutException failure)
        {
            output.WriteLine(failure.Message);
            return 1;
        }
    }

    private static SplitFigures Measure(int half, TimeSpan cut, int runs)
    {
        double[] seconds = [.. Enumerable.Range(1, runs).Select(seed => Measure(half, cut, (ulong)seed)).Order()];
        return new SplitFigures(half, cut.TotalMinutes, runs, seconds[0], seconds[runs / 2], seconds[^1]);
    }

    /// <summary>Cuts one cluster into halves.</summary>
    /// <returns>The seconds from the end of the cut until all see each other.</returns>
    private static double Measure(int half, TimeSpan cut, ulong seed)
    {
        TimeSpan patience = TimeSpan.FromMinutes(2);
        using Simulation.Simulation simulation =
            new(seed, new SimulationOptions { CheckInvariants = false, UseRuns = true });
        SimulatedNode first = simulation.AddNode("seed");
        SimulatedNode[] nodes = [.. Enumerable.Range(0, 2 * half).Select(i => simulation.AddNode($"n{i}"))];
        simulation.RunUntil(() => AllSee(nodes, nodes.Length + 1), patience);
        first.Crash();
        simulation.RunUntil(() => AllSee(nodes, nodes.Length), patience);
        simulation.Network.Partition(nodes[..half], nodes[half..]);
        simulation.Run(cut);
        simulation.Network.Heal();
        MonotonicTime healed = simulation.Now;
        simulation.RunUntil(() => AllSee(nodes, nodes.Length), patience);
        return (simulation.Now - healed).TotalSeconds;
    }

    private static bool AllSee(SimulatedNode[] nodes, int members) =>
        Array.TrueForAll(nodes, node => node.All.View.Members.Count == members);

    private static string Describe(SplitFigures figures) => string.Create(
        CultureInfo.InvariantCulture,
        $"{$"{figures.Half} + {figures.Half}",-8} {figures.Shortest,9:0.0} {figures.Median,9:0.0} "
        + $"{figures.Longest,9:0.0}");

    /// <summary>The results for one size.</summary>
    /// <param name="Half">The nodes on each side.</param>
    /// <param name="Minutes">The length of the cut.</param>
    /// <param name="Runs">The number of runs.</param>
    /// <param name="Shortest">The shortest time until all saw each other, in seconds.</param>
    /// <param name="Median">The median.</param>
    /// <param name="Longest">The longest.</param>
    private sealed record SplitFigures(
        int Half, double Minutes, int Runs, double Shortest, double Median, double Longest);
}
