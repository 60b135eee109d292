using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Protects the first hop of a rumor that travels along a tree in a large group. If a child of the origin does not
/// acknowledge its copy, the origin sends the rumor to that child's children.
/// </summary>
/// <remarks>
/// <para>Each copy from the origin serves a large subtree, which would have to wait for announcements if the copy were
/// lost. A child acknowledges its copy by announcing the rumor back to the origin, which waits for a round trip plus a
/// margin. A child that was only slow causes superfluous copies. So the rule applies only if the group has at least 64
/// members per grandchild of the origin: for example, from 1,024 members with 4 children per node.</para>
/// <para>At the origin, bits 0 to 23 of the rumor's state mark the children that have acknowledged, bits 24 to 31 hold
/// the number of children, and the higher bits hold the route.</para>
/// </remarks>
internal static class TreeFirstHop
{
    private const int MembersPerGrandchild = 64;
    private const int ChildrenLimit = 24;
    private const int RouteShift = 32;
    private const ulong ChildrenMask = 0xFF;
    private static readonly LatencyMultiple s_ackTimeout = new(Means: 2, Bounds: 0.1);

    /// <summary>
    /// Returns whether a copy comes directly from the origin, in a group that may be large enough for acknowledgements.
    /// </summary>
    public static bool MayAcknowledge(in RumorHeader rumor, IGossipContext context) =>
        rumor.From == rumor.Id.Origin && !rumor.IsRepair && context.MemberCount >= MembersPerGrandchild;

    /// <summary>
    /// At the origin, starts the wait for acknowledgements. At a receiver of the origin's copy, acknowledges the copy.
    /// </summary>
    public static void OnRumor(in RumorHeader rumor, in TreeForwarding forwarding, IGossipContext context)
    {
        long children = forwarding.Children;
        if (!MayAcknowledge(rumor, context) || children is < 1 or > ChildrenLimit
            || children * children * MembersPerGrandchild > context.MemberCount
            || TreePath.PositionOf(rumor.Id, forwarding.Route, rumor.Id.Origin, context) != 0)
        {
            return;
        }

        if (rumor.From == context.Self)
        {
            context.StateOf(rumor.Id) = ((ulong)forwarding.Route << RouteShift) | ((ulong)children << ChildrenLimit);
            context.SetTimer(rumor.Id, s_ackTimeout.In(context));
        }
        else
        {
            context.Send(rumor.From, GossipMessage.Announce(rumor.Id, rumor.Hops));
        }
    }

    /// <summary>Handles an acknowledgement, or the timeout, for a rumor that this node published.</summary>
    public static void OnMessage(NodeId from, in GossipMessage message, IGossipContext context)
    {
        ref ulong state = ref context.StateOf(message.Rumor);
        int children = (int)(state >> ChildrenLimit & ChildrenMask);
        if (message.Kind == GossipMessageKind.Announce)
        {
            int position = TreePath.PositionOf(message.Rumor, state >> RouteShift, from, context);
            state |= position > 0 && position <= children ? Bit(position) : 0;
        }
        else if (message.Kind == GossipMessageKind.Timer)
        {
            GossipMessage payload = GossipMessage.Payload(message.Rumor) with { Route = (uint)(state >> RouteShift) };
            ulong acknowledged = state;
            for (int child = 1; child <= children && context.MemberCount > 0; child++)
            {
                if ((acknowledged & Bit(child)) == 0)
                {
                    TreePath.SendToChildrenOf(child, children, payload, context);
                }
            }
        }
    }

    private static ulong Bit(int child) => 1UL << (child - 1);
}
