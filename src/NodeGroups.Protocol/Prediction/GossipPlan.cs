using System.Globalization;
using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The route that <see cref="GossipStrategies.Auto"/> chooses for a message, with its expected reach and cost.
/// Immutable.</summary>
/// <remarks>
/// <para>The plan uses the models of <see cref="SpreadEstimate"/>, which assume that losses and crashes are
/// independent, and that crashes go unnoticed. The eager phase consists of the copies that members receive without
/// requesting them. Announcements, and the messages that members fetch because of them, count as repair. On a lossy
/// network, a tree therefore reaches more members than its eager phase does.</para>
/// <para>Predictions are computed on first access, which takes about a millisecond. This type is thread-safe.</para>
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

    /// <summary>Gets the number of members, the publisher included.</summary>
    public int Members { get; }

    /// <summary>Gets the payload's size in bytes.</summary>
    public long PayloadBytes { get; }

    /// <summary>Gets the required reliability and the state of the network that the plan assumes.</summary>
    public GossipConditions Conditions { get; }

    /// <summary>Gets the route that was chosen for the message.</summary>
    public PlannedStrategy Strategy => _route.Strategy;

    /// <summary>Gets the number of members to which a node sends the message.</summary>
    /// <value>On rings, the publisher sends twice as many copies, because the first copies matter most.</value>
    /// <remarks>For a broadcast, this is the number of other members. For rings, it is the number of rings. For a tree,
    /// it is the number of children of a node. For a large message, it is the number of trees.</remarks>
    public int Fanout => _route.Fanout;

    /// <summary>Gets the probability that every live member has the message before any repair.</summary>
    /// <value>An estimate that is accurate to within 0.02 for a loss of up to 0.2. With a custom fan-out of 1 or 2 on a
    /// lossy network, this value and <see cref="EagerCoverage"/> can be up to 0.15 too low.</value>
    public double EagerReliability => Predicted.Eager.Reliability;

    /// <summary>Gets the expected share of live members that have the message before any repair.</summary>
    public double EagerCoverage => Predicted.Eager.Coverage;

    /// <summary>Gets the number of repair rounds until the required reliability is reached; often 0.</summary>
    /// <value>Nodes send digests even if no round is needed; <see cref="BytesPerNode"/> includes them.</value>
    public int RepairRounds => Predicted.RepairRounds;

    /// <summary>Gets the probability that every live member has the message after <see cref="RepairRounds"/> rounds of
    /// repair.</summary>
    /// <remarks>Repair continues while the message is retained.</remarks>
    public double Reliability => Predicted.Reliability;

    /// <summary>Gets the approximate number of hops that the message needs to reach the last member. Repair is not
    /// included.</summary>
    public double Rounds => Predicted.Eager.Rounds ?? 0;

    /// <summary>Gets the approximate time to reach the last member, without repair.</summary>
    /// <value>Null if the latency is not known.</value>
    public TimeSpan? Latency => Conditions.Latency * Rounds;

    /// <summary>Gets the average number of payloads that a live member sends, repair included.</summary>
    public double PayloadSendsPerNode => Predicted.PayloadSends;

    /// <summary>Gets the approximate number of bytes that the average live member sends to spread the message. The
    /// number includes headers, announcements and digests.</summary>
    /// <value>An estimate that is accurate to within 17 % for a single message. Messages in a stream share digests and
    /// cost less. Large messages cost up to 25 % more if 20 % of the traffic is lost.</value>
    /// <remarks>Digests are counted until repair has slowed down to its idle interval.</remarks>
    public double BytesPerNode => Predicted.Bytes;

    /// <summary>Gets how many copies of the payload the busiest member sends. The chunks of a large message count as
    /// fractions of a copy.</summary>
    /// <remarks>The number excludes repair, and copies that the publisher resends because few were
    /// acknowledged.</remarks>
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

    /// <summary>Gets the predictions as a string.</summary>
    public string Prediction => string.Create(
        CultureInfo.InvariantCulture,
        $"all members with probability {EagerReliability:0.000000} in {Rounds:0} hops, {Reliability:0.000000} after "
        + $"{RepairRounds} repair rounds; {PayloadSendsPerNode:0.00} payloads and {BytesPerNode:N0} bytes per node");

    /// <summary>Plans the route of a message. This method is thread-safe, and does not need a running node.</summary>
    /// <param name="members">The number of members in the group, including the publisher and dead members; at least
    /// 1.</param>
    /// <param name="payloadBytes">The payload's size; not negative.</param>
    /// <param name="conditions">The conditions; null for <see cref="GossipConditions.Default"/>.</param>
    /// <param name="fanout">The fan-out of the strategy, as in <c>GossipStrategies.FromName("auto", fanout)</c>. It is
    /// either the number of rings for a small message, or a reliability that overrides the one in
    /// <paramref name="conditions"/>. If null, the number of rings is computed.</param>
    /// <param name="settings">The node's settings for large messages and repair; null for the defaults.</param>
    /// <returns>The plan.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument or a condition is out of range.</exception>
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

    /// <summary>Returns the plan as a string.</summary>
    /// <returns>For example <c>Tree, fan-out 7: 50 members, 64 bytes, loss 0 %</c>.</returns>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Strategy}, fan-out {Fanout}: {Members} members, {PayloadBytes} bytes, loss {Conditions.Loss * 100:0.#} %");
}
