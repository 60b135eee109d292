using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The predicted reach and cost of one rumor on a given route. <see cref="GossipPlan"/> exposes and documents the
/// values.
/// </summary>
internal sealed record GossipPrediction
{
    private const int RoundLimit = 10_000;

    /// <summary>Gets the expected reach before repair.</summary>
    public required SpreadEstimate Eager { get; init; }

    public required int RepairRounds { get; init; }

    public required double Reliability { get; init; }

    public required double PayloadSends { get; init; }

    public required double Bytes { get; init; }

    public required double BusiestSends { get; init; }

    public static GossipPrediction Of(
        int members, long payloadBytes, GossipConditions conditions, RumorRoute route, GossipSettings settings)
    {
        int live = SpreadMath.Live(members, conditions.DeadShare);
        StripedEstimate stripes = StripedEstimate.For(members, payloadBytes, settings.Large);
        SpreadEstimate eager = route.Strategy == PlannedStrategy.Striped
            ? stripes.Eager(members, live, conditions.Loss)
            : EagerOf(route, members, live, conditions.Loss);
        (int rounds, double missing) = Repair(live, eager, conditions);
        double sends = eager.PayloadSendsPerLiveNode
            + (route.Strategy == PlannedStrategy.Striped
                ? 0 : (1 - eager.Coverage - missing) / (1 - conditions.Loss));
        return new GossipPrediction
        {
            Eager = eager,
            RepairRounds = rounds,
            Reliability = rounds == 0 ? eager.Reliability : Math.Exp(-live * missing),
            PayloadSends = sends,
            Bytes = route.Strategy == PlannedStrategy.Striped
                ? StripedBytes(members, payloadBytes, conditions, stripes, sends, settings)
                : (sends * (payloadBytes + WireSizes.Usual.Header))
                    + ControlBytes(members, live, payloadBytes, conditions, route, eager, settings),
            BusiestSends = route.Strategy == PlannedStrategy.Striped
                ? stripes.Busiest
                : Math.Min(members - 1, route.Strategy == PlannedStrategy.Ring ? 2 * route.Fanout : route.Fanout),
        };
    }

    private static SpreadEstimate EagerOf(RumorRoute route, int members, int live, double loss) =>
        route.Strategy switch
        {
            PlannedStrategy.Tree => SpreadEstimate.Tree(members, live, route.Fanout, loss),
            PlannedStrategy.Ring when members > 1 => OnRings(members, live, route.Fanout, loss),
            _ => SpreadEstimate.Broadcast(members, live, loss) with { Rounds = members > 1 ? 1 : 0 },
        };

    /// <summary>Estimates a push on rings in which the origin uses twice as many rings as other members.</summary>
    private static SpreadEstimate OnRings(int members, int live, int rings, double loss)
    {
        if (rings >= members - 1)
        {
            // Each informed member sends to all others, so the number of copies gives the mean share of informed
            // members.
            SpreadEstimate push = SpreadEstimate.Push(members, live, members - 1, loss);
            return push with { Coverage = push.PayloadSendsPerLiveNode / (members - 1) };
        }

        if (rings == 1)
        {
            return SpreadEstimate.Ring(members, live, 1, loss);
        }

        RingEstimate estimate = RingEstimate.Of(members, live, rings, 2 * rings, loss, isOnce: true);
        double sends = estimate.Sends + (RepeatedCopies(members, live, 2 * rings, loss) / live);
        return new SpreadEstimate(
            estimate.Reliability, estimate.Coverage, estimate.Extinction, estimate.Rounds, sends);
    }

    /// <summary>
    /// Gets the mean number of extra copies that the origin sends because fewer than half were acknowledged.
    /// </summary>
    private static double RepeatedCopies(int members, int live, int rings, double loss)
    {
        double copies = RingEstimate.DistinctSuccessors(members - 1, rings);
        int sent = (int)Math.Round(copies);
        double acknowledged = (1 - loss) * (1 - loss) * (live - 1) / (members - 1);
        double ways = rings < members - 1 ? 1 : 0;
        double chance = 0;
        for (int count = 0; 2 * count < rings && count <= sent; count++)
        {
            chance += ways * Math.Pow(acknowledged, count) * Math.Pow(1 - acknowledged, sent - count);
            ways *= (sent - count) / (count + 1.0);
        }

        return chance * copies;
    }

    /// <summary>Gets the bytes of announcements, digests and requests.</summary>
    private static double ControlBytes(
        int members,
        int live,
        long payloadBytes,
        GossipConditions conditions,
        RumorRoute route,
        SpreadEstimate eager,
        GossipSettings settings)
    {
        WireSizes sizes = WireSizes.Usual;
        int announcements = route.Strategy == PlannedStrategy.Tree
            ? RouteChoice.AnnouncementRings(payloadBytes, conditions) : 0;
        double missed = 1 - eager.Coverage;
        return (announcements * sizes.Control)
            + (DigestEstimate.PerNode(members, live, conditions, settings) * sizes.Digest(1))
            + (missed * (sizes.OnePull + sizes.Digest(1)));
    }

    /// <summary>Gets the bytes of the chunks and of the description, which travels as a rumor of its size.</summary>
    private static double StripedBytes(
        int members,
        long payloadBytes,
        GossipConditions conditions,
        StripedEstimate stripes,
        double copies,
        GossipSettings settings)
    {
        long description = LargeDescription.BytesFor(stripes.Chunks);
        RumorRoute route = RouteChoice.For(members, description, conditions, own: null);
        return (copies * (payloadBytes + (stripes.Chunks * WireSizes.Usual.ChunkHeader)))
            + Of(members, description, conditions, route, settings).Bytes;
    }

    /// <summary>
    /// Computes the number of repair rounds. In each round, a node sends one digest and receives one. A repair through
    /// the sent digest needs four messages to arrive (digest, reply, pull and payload). A repair through the received
    /// digest needs three.
    /// </summary>
    private static (int Rounds, double Missing) Repair(int live, SpreadEstimate eager, GossipConditions conditions)
    {
        double missing = 1 - eager.Coverage;
        if (eager.Reliability >= conditions.Reliability)
        {
            return (0, missing);
        }

        double arrival = 1 - conditions.Loss;
        double alive = 1 - conditions.DeadShare;
        double answered = Math.Pow(arrival, 3) * alive;
        double tolerated = -Math.Log(conditions.Reliability) / live;
        int rounds = 0;
        while (rounds == 0 || (missing > tolerated && rounds < RoundLimit))
        {
            double has = 1 - missing;
            missing *= (1 - (answered * has)) * (1 - (answered * arrival * has));
            rounds++;
        }

        return (rounds, missing);
    }
}
