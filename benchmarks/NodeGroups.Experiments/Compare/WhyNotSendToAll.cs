using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Experiments;

/// <summary>Gossip against full broadcast by the size of the group: time, and the load of the busiest node.</summary>
internal static class WhyNotSendToAll
{
    private static readonly (string Name, string Label)[] Strategies =
    [
        ("auto", "auto"), ("broadcast", "broadcast"), ("push", "push, for 0.999999"), ("ring", "ring, 4"),
        ("tree", "tree, 4"),
    ];

    public static string Run(Comparison comparison)
    {
        MarkdownTable table = new(
            "Time until every member has the message, in ms, and copies sent by the busiest node",
            "members", "auto", "broadcast", "busiest: auto", "busiest: broadcast");
        LinePlot plot = new()
        {
            Title = "Time until every member has it",
            Note = "1 KiB, 0.5 ms latency (log-normal), 1 Gb/s for each node, no faults, digests off",
            X = new PlotAxis("members") { IsLog = true },
            Y = new PlotAxis("milliseconds") { IsLog = true },
        };
        Spread[][] spreads = [.. Strategies.Select(strategy => SpreadBySize(comparison, strategy.Name))];
        for (int i = 0; i < Strategies.Length; i++)
        {
            plot.Add(
                Strategies[i].Label, spreads[i].Select(spread => (spread.Members, spread.Time ?? double.NaN)));
        }

        foreach ((Spread auto, Spread broadcast) in spreads[0].Zip(spreads[1]))
        {
            table.Add(
                PlotAxis.Text(auto.Members), Comparison.Number(auto.Time), Comparison.Number(broadcast.Time),
                PlotAxis.Text(auto.Busiest), PlotAxis.Text(broadcast.Busiest));
        }

        comparison.Save(plot, "time-by-size.svg");
        return table.ToString();
    }

    private static Spread[] SpreadBySize(Comparison comparison, string strategy) =>
    [
        .. comparison.Sizes.Select(size =>
        {
            SpreadRun run = Comparison.Local(strategy, size, Math.Clamp(1_000_000 / size, 1, 1_000), repair: false);
            SpreadResult result = comparison.Run(run);
            return new Spread(size, Comparison.MillisecondsToAll(run, result), result.MaxPayloadSendsByOneNode);
        }),
    ];

    private readonly record struct Spread(double Members, double? Time, double Busiest);
}
