using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Experiments;

/// <summary>The time and cost of each strategy in one group on a local network, with repair.</summary>
internal static class CostOfStrategies
{
    private const int Nodes = 10_000;

    public static readonly (string Name, string Label)[] Strategies =
    [
        ("auto", "Auto"), ("broadcast", "Broadcast"), ("push", "Push, for 0.999999"), ("ring", "RingPush, 4"),
        ("tree", "Tree, 4"), ("plumtree", "Plumtree, in a stream"), ("pushpull", "PushPull, 4"),
        ("antientropy", "AntiEntropy"), (Comparison.PushForever, "PushForever, rounds of 20 ms"),
        ("rumor", "RumorMongering, k = 3"),
    ];

    public static string Run(Comparison comparison)
    {
        int nodes = Math.Min(Nodes, comparison.Sizes.Max());
        MarkdownTable table = new(
            FormattableString.Invariant($"{nodes:N0} members"),
            "strategy",
            "ms to all",
            "payloads per node",
            "bytes per node",
            "busiest node's payloads",
            "ms, 10 % lost",
            "ms, 30 % dead");
        LinePlot times = new()
        {
            Title = "Time until every survivor has it",
            Note = FormattableString.Invariant($"{nodes:N0} members, 1 KiB, 0.5 ms log-normal, 1 Gb/s, ")
                + "crashes unnoticed",
            X = new PlotAxis("share of members crashed"),
            Y = new PlotAxis("milliseconds") { IsLog = true },
        };
        foreach ((string name, string label) in Strategies)
        {
            SpreadResult result = Result(comparison, name, nodes, 0, 0);
            table.Add(
                label,
                Comparison.Number(Time(result)),
                Comparison.Number(result.PayloadSendsPerLiveNode),
                Comparison.Number(result.BytesPerLiveNode),
                PlotAxis.Text(result.MaxPayloadSendsByOneNode),
                Comparison.Number(Time(Result(comparison, name, nodes, 0.1, 0))),
                Comparison.Number(Time(Result(comparison, name, nodes, 0, 0.3))));
            if (name is "ring" or "tree" or "pushpull" or "antientropy" or "auto")
            {
                times.Add(label, Crashes.Select(crash =>
                    (crash, Time(Result(comparison, name, nodes, 0, crash)) ?? double.NaN)));
            }
        }

        comparison.Save(times, "time-by-crash.svg");
        return table.ToString();
    }

    private static double[] Crashes => [0, 0.1, 0.2, 0.3, 0.4, 0.5];

    private static SpreadResult Result(Comparison comparison, string name, int nodes, double loss, double crash) =>
        comparison.Run(Comparison.Local(
            name, nodes, 3, repair: true, options => options with { Loss = loss, Crash = crash }));

    private static double? Time(SpreadResult result) => result.TimeToAllMean * Comparison.Milliseconds;
}
