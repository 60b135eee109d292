using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Where the successors of a node are in a large group.</summary>
internal enum RingReach
{
    /// <summary>At another distance for each rumor, so that every member is a successor now and then.</summary>
    Anywhere,

    /// <summary>Among its <see cref="Gossip.Neighbours"/>, to which it has connections.</summary>
    Neighbours,
}

/// <summary>
/// Sends to this node's successors on pseudo-random rings. The rumor's id selects the rings and the distance to the
/// successor, so that a node with dead predecessors for one rumor has others for the next, or in a fast stream for the
/// next block: see <see cref="StreamBlocks"/>.
/// </summary>
internal static class RingSuccessors
{
    /// <summary>Sends a payload to the successors on some rings, or to all members if there are not more.</summary>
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

    /// <summary>Returns whether there are at least as many rings as other members, so that all are sent to.</summary>
    public static bool IsToAll(int rings, IGossipContext context) => rings >= context.MemberCount - 1;

    /// <summary>Sends a payload to the successors on a range of the rumor's rings.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="first">The first ring, in the rumor's own count.</param>
    /// <param name="end">The ring after the last one.</param>
    /// <param name="reach">Where the successors are.</param>
    /// <param name="context">The group; at least two members.</param>
    public static void SendOn(in GossipMessage payload, int first, int end, RingReach reach, IGossipContext context)
    {
        int count = context.MemberCount;
        ulong hash = StreamBlocks.HashOf(payload.Rumor, payload.Route);
        for (int i = first; i < end; i++)
        {
            (int ring, int step) = reach == RingReach.Neighbours && GroupSize.TalksToNeighbours(count)
                ? Neighbours.WayOf(hash, i, count)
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

    /// <summary>Gets the distance to the successor: one that shares no divisor with the number of members, or the ring
    /// would split into several.</summary>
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
