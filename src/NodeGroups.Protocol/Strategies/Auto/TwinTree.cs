using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>A binary tree over all members but the origin, which sends one copy to the root.</summary>
/// <remarks>
/// Each ring has two such trees: one takes the members forward from the origin, and its twin backward. The inner
/// members of each are leaves of the other. So if a stream uses them in turn, no member uploads more than one copy of
/// it, and each needs only two connections for that.
/// </remarks>
/// <param name="Number">Twice the ring, plus 1 for the backward tree. Adding <see cref="Count"/> names the same
/// tree.</param>
internal readonly record struct TwinTree(int Number)
{
    public const int Count = 2 * RingTable.RingCount;
    public const int Children = 2;

    private int Ring => Number % Count / 2;

    private int Direction => Number % 2 == 0 ? 1 : -1;

    /// <summary>Sends a payload to this node's children.</summary>
    public void Forward(in GossipMessage payload, IGossipContext context)
    {
        for (int child = 0; child < Children; child++)
        {
            if (FindChild(child, payload.Rumor.Origin, context) is { } member)
            {
                context.Send(member, payload);
            }
        }
    }

    /// <summary>Lets this node find out whether its children take runs. Otherwise it would forward the first window of a
    /// fast stream in thousands of frames.</summary>
    public void Prepare(NodeId origin, IGossipContext context)
    {
        for (int child = 0; child < Children; child++)
        {
            if (FindChild(child, origin, context) is { } member)
            {
                context.QueryStreams(member);
            }
        }
    }

    /// <summary>Returns whether all members that would forward this node's rumors pass a test.</summary>
    public bool AllInnerMembers(Func<NodeId, IGossipContext, bool> passes, IGossipContext context)
    {
        int origin = context.RingPosition(Ring, context.Self);
        for (int place = 1; Children * place < context.MemberCount; place++)
        {
            if (!passes(MemberAt(place, origin, context), context))
            {
                return false;
            }
        }

        return true;
    }

    /// <remarks>The origin has place 0, and the root place 1.</remarks>
    private NodeId? FindChild(int child, NodeId origin, IGossipContext context)
    {
        int members = context.MemberCount;
        int start = context.RingPosition(Ring, origin);
        int self = context.RingPosition(Ring, context.Self);
        if (start < 0 || self < 0)
        {
            return null;
        }

        int place = (Children * ((members + (Direction * (self - start))) % members)) + child;
        return place > 0 && place < members ? MemberAt(place, start, context) : null;
    }

    private NodeId MemberAt(int place, int origin, IGossipContext context) =>
        context.RingMember(Ring, (context.MemberCount + origin + (Direction * place)) % context.MemberCount);
}
