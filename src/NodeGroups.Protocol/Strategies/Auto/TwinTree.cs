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

    /// <summary>Sends a payload to this node's children. The origin has place 0, and the root place 1.</summary>
    public void Forward(in GossipMessage payload, IGossipContext context)
    {
        int members = context.MemberCount;
        int origin = context.RingPosition(Ring, payload.Rumor.Origin);
        int self = context.RingPosition(Ring, context.Self);
        if (origin < 0 || self < 0)
        {
            return;
        }

        int place = (members + (Direction * (self - origin))) % members;
        for (int child = Math.Max(1, Children * place); child < Math.Min(members, Children * (place + 1)); child++)
        {
            context.Send(MemberAt(child, origin, context), payload);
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

    private NodeId MemberAt(int place, int origin, IGossipContext context) =>
        context.RingMember(Ring, (context.MemberCount + origin + (Direction * place)) % context.MemberCount);
}
