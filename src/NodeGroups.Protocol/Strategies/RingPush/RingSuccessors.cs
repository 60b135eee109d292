using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Which members can be a node's successors on the rings of a large group.</summary>
internal enum RingReach
{
    /// <summary>Any member. The distance on the ring differs for each rumor.</summary>
    Anywhere,

    /// <summary>Only the node's <see cref="Gossip.Neighbours"/>, to which it already has connections.</summary>
    Neighbours,
}

/// <summary>Sends a rumor's payload to this node's successors on pseudo-random rings of the members.</summary>
/// <remarks>
/// The rumor's ID selects the rings and the distance to the successor. So a node whose predecessors for one rumor are
/// dead has other predecessors for the next rumor, or for the next block of a fast stream (see
/// <see cref="StreamBlocks"/>). In a large group, <see cref="RingReach"/> can restrict the choice to neighbours.
/// </remarks>
internal static class RingSuccessors
{
    /// <summary>
    /// Sends a payload to the successors on several rings, or to all members if <see cref="IsToAll"/> is true.
    /// </summary>
    public static void Send(in GossipMessage payload, int rings, RingReach reach, IGossipContext context)
    {
        if (IsToAll(rings, context))
        {
            SendToAll(payload, context);
        }
        else
        {
            SendOn(payload, first: 0, rings, reach, context);
        }
    }

    /// <summary>
    /// Returns whether there are at least as many rings as other members, in which case every member gets a copy.
    /// </summary>
    public static bool IsToAll(int rings, IGossipContext context) => rings >= context.MemberCount - 1;

    /// <summary>Sends a payload to the successors on a range of the rumor's rings.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="first">The index of the first ring, among the rings that the rumor selects.</param>
    /// <param name="end">The exclusive end of the range.</param>
    /// <param name="reach">Which members can be successors.</param>
    /// <param name="context">The group; at least two members.</param>
    public static void SendOn(in GossipMessage payload, int first, int end, RingReach reach, IGossipContext context)
    {
        int count = context.MemberCount;
        ulong hash = StreamBlocks.HashOf(payload.Rumor, payload.Route);
        for (int i = first; i < end; i++)
        {
            (int ring, int step) = reach == RingReach.Neighbours && GroupSize.TalksToNeighbours(count)
                ? Neighbours.OffsetOf(hash, i, count)
                : ((int)((hash + (ulong)i) % (ulong)context.RingCount),
                    StepOf(DeterministicRandom.Mix(hash + (ulong)i), count));
            int position = context.RingPosition(ring, context.Self);
            NodeId peer = context.RingMember(ring, position < 0 ? step : (position + step) % count);
            if (peer != context.Self)
            {
                context.Send(peer, payload);
            }
        }
    }

    /// <summary>
    /// Gets the distance to the successor. It is coprime to the number of members, because the ring would otherwise
    /// split into several cycles.
    /// </summary>
    /// <param name="hash">Selects the distance.</param>
    /// <param name="count">The number of members; at least 2.</param>
    internal static int StepOf(ulong hash, int count)
    {
        int step = (int)(hash % (ulong)(count - 1)) + 1;
        while (HaveCommonDivisor((uint)step, (uint)count))
        {
            step = (step % (count - 1)) + 1;
        }

        return step;
    }

    private static bool HaveCommonDivisor(uint one, uint other)
    {
        while (other != 0)
        {
            (one, other) = (other, one % other);
        }

        return one != 1;
    }

    /// <summary>Sends a payload to every other member.</summary>
    public static void SendToAll(in GossipMessage payload, IGossipContext context)
    {
        if (context.TrySendToAll(payload))
        {
            return;
        }

        int count = context.MemberCount;
        for (int index = 0; index < count; index++)
        {
            NodeId member = context.MemberAt(index);
            if (member != context.Self)
            {
                context.Send(member, payload);
            }
        }
    }
}
