using System.CommandLine;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>growth</c>: how the cost of one node grows with its cluster.</summary>
internal static class GrowthCommand
{
    private const int RestSeconds = 30;

    private static readonly int[] s_realSizes = [10, 30, 100, 300, 1_000];
    private static readonly int[] s_modelSizes = [100, 1_000, 10_000];

    private static readonly Option<int> s_largest = Declare.Number(
        "--largest", "The largest cluster of real nodes. With 0, only the model runs.", 1_000, 0, 1_000);

    private static readonly Option<string> s_plot = Declare.Text("--plot", "The SVG image to write.");

    public static Experiment Command { get; } = new(
        "growth",
        "Measures one node's connections, traffic and memory in clusters of 10 to 10,000.",
        [s_largest, s_plot],
        RunAsync)
    {
        Details = """
            It runs samples/Cluster with 10, 30, 100, 300 and 1,000 nodes, which takes about ten minutes, and a model of
            one node among 100, 1,000 and 10,000 members. It prints tables. If a run of the sample fails, they lack its
            row, and the exit code is 1.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string? plot = arguments.GetValue(s_plot);
        if (plot is not null)
        {
            LinePlot.Check(plot);
        }

        // The first run also fills tables that all nodes of a process share.
        _ = LoneNodeModel.Measure(s_modelSizes[0]);
        NodeCost[] model = Array.ConvertAll(s_modelSizes, LoneNodeModel.Measure);
        output.WriteLine(TabulateCosts("One node at rest, in the model", model));

        List<SampleRun> runs = [];
        int[] sizes = Array.FindAll(s_realSizes, size => size <= arguments.GetValue(s_largest));
        foreach (int nodes in sizes)
        {
            if (await SampleRun.RunAsync(nodes, RestSeconds) is { } run)
            {
                runs.Add(run);
            }
        }

        NodeCost[] real = [.. runs.Select(run => run.Cost)];
        if (runs.Count > 0)
        {
            output.WriteLine(TabulateCosts("One real node at rest", real));
            output.WriteLine(TabulateClusters(runs));
            output.WriteLine(TabulateMessages(runs));
        }

        if (plot is not null)
        {
            Draw(real, model).Save(plot);
        }

        return runs.Count == sizes.Length ? 0 : 1;
    }

    private static MarkdownTable TabulateCosts(string title, NodeCost[] costs)
    {
        MarkdownTable table = new(title, "members", "connections", "bytes sent a second", "memory, KiB");
        Array.ForEach(costs, cost => table.Add(
            Whole(cost.Members), Tenths(cost.Connections), Whole(cost.BytesPerSecond), Whole(cost.HeapKiB)));
        return table;
    }

    private static MarkdownTable TabulateClusters(List<SampleRun> runs)
    {
        MarkdownTable table = new(
            "The whole cluster",
            "nodes", "formed, s", "most connections", "new ones at rest", "% of a core", "resident, MiB",
            "a kill is known, s", "false deaths");
        runs.ForEach(run => table.Add(
            Whole(run.Nodes),
            Tenths((run["launch", "totalMs"] + run["converge", "viewMs"]) / 1000),
            Whole(run["rest", "mostConnections"]),
            Whole(run["rest", "connectionsOpened"]),
            Tenths(run["rest", "corePercent"]),
            Whole(run["rest", "residentMiB"]),
            Comparison.Number(run["kill", "detectedByAllMs"] / 1000),
            Whole(run["kill", "falseDeaths"])));
        return table;
    }

    private static MarkdownTable TabulateMessages(List<SampleRun> runs)
    {
        MarkdownTable table = new(
            "One message to all",
            "nodes", "gossip, ms", "broadcast, ms", "busiest: gossip", "busiest: broadcast",
            "new connections for a rumor");
        runs.ForEach(run => table.Add(
            Whole(run.Nodes),
            Tenths(run["gossip", "lastDeliveryMsP50"]),
            Tenths(run["broadcast", "lastDeliveryMsP50"]),
            Whole(run["gossip", "maxSendsPerNode"]),
            Whole(run["broadcast", "maxSendsPerNode"]),
            Tenths(run["gossip", "connectionsOpened"] / run["gossip", "rumors"])));
        return table;
    }

    private static LinePlot Draw(NodeCost[] real, NodeCost[] model)
    {
        LinePlot plot = new()
        {
            Title = "What one node costs at rest",
            Note = "real nodes over TCP, and a model of one node's protocol",
            X = new PlotAxis("members") { IsLog = true },
            Y = new PlotAxis("connections, bytes a second, or KiB") { IsLog = true },
        };
        Add("connections", static cost => cost.Connections);
        Add("bytes a second", static cost => cost.BytesPerSecond);
        Add("KiB", static cost => cost.HeapKiB);
        return plot;

        void Add(string name, Func<NodeCost, double> figure)
        {
            plot.Add(name, real.Select(cost => ((double)cost.Members, figure(cost))));
            plot.Add($"{name}, model", model.Select(cost => ((double)cost.Members, figure(cost))));
        }
    }

    private static string Whole(double value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private static string Tenths(double value) => value.ToString("N1", CultureInfo.InvariantCulture);
}
