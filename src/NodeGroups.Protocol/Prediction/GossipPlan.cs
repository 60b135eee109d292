using System.Globalization;
using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The route that <see cref="GossipStrategies.Auto"/> chooses for a rumor, with its expected reach and cost.
/// Immutable.</summary>
/// <remarks>
/// The models are those of <see cref="SpreadEstimate"/>: loss and crashes are independent, and crashes are not noticed.
/// The eager phase consists of the copies that members get without a request. Announcements, and what members fetch
/// because of them, belong to repair, so with loss a tree reaches more members than its eager phase. Predictions are
/// computed when they are first read, in about a millisecond. Thread-safe.
/// </remarks>
public sealed class GossipPlan
{
    private readonly RumorRoute _route;
    private readonly GossipSettings _settings;
    private GossipPrediction? _prediction;

    /// <summary>Creates the plan of a given route.</summary>
    internal GossipPlan(
        int members, long payloadBytes, GossipConditions conditions, RumorRoute route, GossipSettings settings)
    {
        Members = members;
        PayloadBytes = payloadBytes;
        Conditions = conditions;
        _route = route;
        _settings = settings;
    }

    /// <summary>Gets the number of members, the origin included.</summary>
    public int Members { get; }

    /// <summary>Gets the payload's size in bytes.</summary>
    public long PayloadBytes { get; }

    /// <summary>Gets the conditions.</summary>
    public GossipConditions Conditions { get; }

    /// <summary>Gets the route.</summary>
    public PlannedStrategy Strategy => _route.Strategy;

    /// <summary>Gets the number of members to which a node sends: all others for a broadcast, the rings, the children
    /// in a tree, or the stripes of a large payload.</summary>
    /// <value>On rings, the origin sends twice as many copies, as the first ones matter most.</value>
    public int Fanout => _route.Fanout;

    /// <summary>Gets the probability that every live member has the rumor before any repair.</summary>
    /// <value>Within 0.02 up to a loss of 0.2. With a fan-out of your own of 1 or 2 it is up to 0.15 too low where
    /// messages are lost, as is <see cref="EagerCoverage"/>.</value>
    public double EagerReliability => Predicted.Eager.Reliability;

    /// <summary>Gets the expected share of live members that have the rumor before any repair.</summary>
    public double EagerCoverage => Predicted.Eager.Coverage;

    /// <summary>Gets the number of repair rounds until the required reliability is reached; often 0.</summary>
    /// <value>Nodes send digests even if no round is needed; <see cref="BytesPerNode"/> includes them.</value>
    public int RepairRounds => Predicted.RepairRounds;

    /// <summary>Gets the probability that every live member has the rumor after these repair rounds.</summary>
    /// <remarks>Repair continues while the rumor is retained.</remarks>
    public double Reliability => Predicted.Reliability;

    /// <summary>Gets the approximate number of hops to the last member, without repair.</summary>
    public double Rounds => Predicted.Eager.Rounds ?? 0;

    /// <summary>Gets the approximate time that these hops take.</summary>
    /// <value>Null if the latency is not known.</value>
    public TimeSpan? Latency => Conditions.Latency * Rounds;

    /// <summary>Gets the average number of payloads that a live member sends, repair included.</summary>
    public double PayloadSendsPerNode => Predicted.PayloadSends;

    /// <summary>Gets the approximate number of bytes that a live member sends on average, with headers, announcements
    /// and the digests until repair reaches its idle interval.</summary>
    /// <value>For a single rumor, it is within 17 %. Rumors that follow each other share digests and cost less; large
    /// payloads cost up to a quarter more where a fifth of the messages is lost.</value>
    public double BytesPerNode => Predicted.Bytes;

    /// <summary>Gets how many payloads the busiest member sends, without repair, and without the copies that an origin
    /// repeats because few were confirmed. The shares of a large payload are added.</summary>
    public double BusiestNodeSends => Predicted.BusiestSends;

    private GossipPrediction Predicted =>
        _prediction ??= GossipPrediction.Of(Members, PayloadBytes, Conditions, _route, _settings);

    /// <summary>Gets the reason for the route, as a sentence.</summary>
    public string Reason => Strategy switch
    {
        PlannedStrategy.Broadcast =>
            $"With {Members} members, the publisher can send to each member directly, in one hop.",
        PlannedStrategy.Striped =>
            $"{PayloadBytes} bytes are too much for one node to upload, so chunks travel along several trees.",
        PlannedStrategy.Tree when PayloadBytes > RouteChoice.LightBytes =>
            $"Copies of {PayloadBytes} bytes are expensive, and a tree needs only one copy per member.",
        PlannedStrategy.Tree =>
            "Messages are frequent, so gaps are noticed soon, and a tree needs only one copy per member.",
        _ when Conditions.IsStream || !RouteChoice.IsSmall(Members, PayloadBytes) => string.Create(
            CultureInfo.InvariantCulture,
            $"{Conditions.Loss:P0} of messages are lost, so {Fanout} copies per member on rings are safer."),
        _ => $"A single small message travels on rings, with {Fanout} copies per member, followed by repair.",
    };

    /// <summary>Gets the predictions as text.</summary>
    public string Prediction => string.Create(
        CultureInfo.InvariantCulture,
        $"all members with probability {EagerReliability:0.000000} in {Rounds:0} hops, {Reliability:0.000000} after "
        + $"{RepairRounds} repair rounds; {PayloadSendsPerNode:0.00} payloads and {BytesPerNode:N0} bytes per node");

    /// <summary>Plans the route of a rumor. Needs no node. Thread-safe.</summary>
    /// <param name="members">The members of the group, the origin and the dead included; at least 1.</param>
    /// <param name="payloadBytes">The payload's size; not negative.</param>
    /// <param name="conditions">The conditions; null for <see cref="GossipConditions.Default"/>.</param>
    /// <param name="fanout">The fan-out of the strategy (<c>GossipStrategies.FromName("auto", fanout)</c>): the number
    /// of rings of a small rumor, or a reliability, which replaces that of the conditions. If null, the number is
    /// computed.</param>
    /// <param name="settings">The node's settings of large payloads and repair; null for the defaults.</param>
    /// <returns>The plan.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument or a condition is out of its range.</exception>
    public static GossipPlan For(
        int members,
        long payloadBytes,
        GossipConditions? conditions = null,
        Fanout? fanout = null,
        GossipSettings? settings = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(payloadBytes);
        conditions ??= GossipConditions.Default;
        conditions.ThrowIfInvalid();
        conditions = fanout?.Reliability is { } target ? conditions with { Reliability = target } : conditions;
        settings ??= new GossipSettings();
        RumorRoute route = payloadBytes > settings.Large.ThresholdBytes
            ? new RumorRoute(PlannedStrategy.Striped, StripePlan.StripesFor(Math.Max(1, members - 1)))
            : RouteChoice.For(members, payloadBytes, conditions, fanout);
        return new GossipPlan(members, payloadBytes, conditions, route, settings);
    }

    /// <summary>Returns the plan as text.</summary>
    /// <returns>For example <c>Tree, fan-out 7: 50 members, 64 bytes, loss 0 %</c>.</returns>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Strategy}, fan-out {Fanout}: {Members} members, {PayloadBytes} bytes, loss {Conditions.Loss * 100:0.#} %");
}
