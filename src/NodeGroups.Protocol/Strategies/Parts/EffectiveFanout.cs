using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Computes the number of members to which a strategy sends, from the strategy's own fan-out or the group's.
/// </summary>
/// <remarks>
/// A fan-out that is defined by a reliability takes the loss that this node has measured into account.
/// </remarks>
internal static class EffectiveFanout
{
    private static readonly RecentResults<(int Members, int Live, double Loss, double Reliability), int> s_rings =
        new(static key => ComputeRings(key.Members, key.Live, key.Loss, key.Reliability));

    /// <summary>Gets the number of random peers to which a node sends.</summary>
    /// <param name="own">The strategy's own fan-out; null for the group's.</param>
    /// <param name="context">The group.</param>
    public static int PeersOf(Fanout? own, IGossipContext context) =>
        own?.For(MembersOf(context), context.Conditions.Loss) ?? context.Fanout;

    /// <summary>
    /// Gets the number of rings on which a node sends. A given reliability needs fewer rings than random peers.
    /// </summary>
    /// <param name="own">The strategy's own fan-out; null for the group's.</param>
    /// <param name="context">The group.</param>
    public static int RingsOf(Fanout? own, IGossipContext context) =>
        (own ?? context.GroupFanout) is { Reliability: not null } fanout
            ? RingsFor(fanout, MembersOf(context), context.Conditions.Loss)
            : PeersOf(own, context);

    /// <summary>Gets the number of rings for a group's size.</summary>
    /// <param name="fanout">The fan-out.</param>
    /// <param name="members">The number of members, this node and the dead included.</param>
    /// <param name="loss">The share of messages lost; at least 0 and below 1.</param>
    /// <param name="deadShare">The share of members that are dead; at least 0 and below 1.</param>
    /// <returns>From 0 to <paramref name="members"/> − 1.</returns>
    public static int RingsFor(Fanout fanout, int members, double loss, double deadShare = 0)
    {
        if (fanout.Reliability is not { } reliability || members <= 1)
        {
            return fanout.For(members, loss, deadShare);
        }

        int live = SpreadMath.Live(members, deadShare);
        return s_rings[(members, live, Math.Max(loss, RouteChoice.UnseenLoss), reliability)];
    }

    /// <summary>
    /// Starts with the formula for large groups. In a small group, two rings often have the same successor, so rings
    /// are added until the exact model reaches the reliability.
    /// </summary>
    private static int ComputeRings(int members, int live, double loss, double reliability)
    {
        double arrival = (1 - loss) * live / members;
        int rings = Math.Min(members - 1, SpreadEstimate.RingsFor(live, arrival, reliability));
        while (live <= RingChain.LiveLimit && rings < Math.Min(members - 1, RingChain.RingLimit)
            && RingEstimate.Of(members, live, rings, rings, loss, isOnce: true).Reliability < reliability)
        {
            rings++;
        }

        return rings;
    }

    /// <summary>
    /// Gets the number of members. If this node publishes to a group whose only member is another node, both count.
    /// </summary>
    private static int MembersOf(IGossipContext context)
    {
        int members = context.MemberCount;
        return members == 1 && context.MemberAt(0) != context.Self ? 2 : members;
    }
}
