namespace NodeGroups.Gossip;

/// <summary>
/// Maps the names of the built-in gossip strategies to the functions that create them from their parameters.
/// </summary>
internal static class StrategyTable
{
    private static readonly Row[] s_rows =
    [
        new("antientropy", static text => GossipStrategies.AntiEntropy(new AntiEntropyOptions().Pass(text))),
        new("auto", WithFanout(CreateAuto)),
        new("broadcast", CreateBroadcast),
        new("plumtree", static text => GossipStrategies.Plumtree(new PlumtreeOptions().Pass(text))),
        new("push", WithFanout(GossipStrategies.Push)),
        new("push-forever", static text => GossipStrategies.PushForever(new PushForeverOptions().Pass(text))),
        new("pushpull", static text => GossipStrategies.PushPull(new PushPullOptions().Pass(text))),
        new("ring", WithFanout(GossipStrategies.RingPush)),
        new("rumor", static text => GossipStrategies.RumorMongering(new RumorMongeringOptions().Pass(text))),
        new("tree", static text => GossipStrategies.Tree(new TreeOptions().Pass(text))),
    ];

    public static IReadOnlyList<string> Names { get; } = Array.AsReadOnly([.. s_rows.Select(static row => row.Name)]);

    /// <summary>Creates a strategy; returns null if the name is unknown.</summary>
    public static GossipStrategy? Create(string name, StrategyText parameters) =>
        Array.Find(s_rows, row => row.Name == name)?.Create(parameters);

    /// <summary>
    /// Returns help text for an error message: the parameters of a strategy, or all valid names if the name is unknown.
    /// </summary>
    public static string Describe(string name) =>
        Array.Find(s_rows, row => row.Name == name)?.Create is not { } create
            ? $"The built-in strategies are: {string.Join(", ", Names)}."
            : StrategyText.Describe(create) is { Length: > 0 } parameters
                ? $"The parameters and their defaults are {name}({parameters}). Times are in milliseconds."
                : $"{name} has no parameters.";

    private static Func<StrategyText, GossipStrategy> WithFanout(Func<Fanout?, GossipStrategy> create) =>
        text => create(text.Pass("fanout", (Fanout?)null, null));

    private static GossipStrategy CreateBroadcast(StrategyText text)
    {
        text.Ignore("fanout");
        return GossipStrategies.Broadcast;
    }

    private static GossipStrategy CreateAuto(Fanout? fanout) => fanout is null
        ? GossipStrategies.Auto
        : new GossipStrategy("auto", $"fanout={fanout}", () => new AutoStrategy(fanout)) { AutoFanout = fanout };

    private sealed record Row(string Name, Func<StrategyText, GossipStrategy> Create);
}
