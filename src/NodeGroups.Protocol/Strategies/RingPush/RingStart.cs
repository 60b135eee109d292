using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Confirms the first copies on rings, because a rumor spreads only if some of them arrive. If most do not, the origin
/// sends as many again.
/// </summary>
/// <remarks>
/// A node that receives a rumor from its origin announces it there. If fewer than half of the copies are confirmed
/// within a round trip and a margin, the origin sends as many on further rings. The state of a rumor at its origin
/// counts the confirmations in bits 0 to 31 and holds the route above.
/// </remarks>
internal static class RingStart
{
    private const int RouteShift = 32;
    private static readonly LatencyMultiple s_patience = new(Means: 2, Bounds: 0.25);

    /// <summary>Starts to wait for confirmations at the origin; at a receiver of a first copy, confirms it.</summary>
    /// <param name="rumor">The new rumor, already sent to the successors.</param>
    /// <param name="copies">The number of rings on which its origin sends it.</param>
    /// <param name="route">The number that the origin sends with the payload.</param>
    /// <param name="context">The group.</param>
    public static void OnRumor(in RumorHeader rumor, int copies, uint route, IGossipContext context)
    {
        if (rumor.From != rumor.Id.Origin || rumor.IsRepair || RingSuccessors.IsToAll(copies, context))
        {
            return;
        }

        if (rumor.From == context.Self)
        {
            context.StateOf(rumor.Id) = (ulong)route << RouteShift;
            context.SetTimer(rumor.Id, s_patience.In(context));
        }
        else
        {
            context.Send(rumor.From, GossipMessage.Announce(rumor.Id, rumor.Hops));
        }
    }

    /// <summary>Gets the route of a rumor of this node that awaits confirmations; else the default.</summary>
    public static RumorRoute RouteOf(in RumorId rumor, IGossipContext context) =>
        RumorRoute.TryRead(context.StateOf(rumor) >> RouteShift, out RumorRoute route) ? route : default;

    /// <summary>Handles a confirmation, or the end of the wait for them, of a rumor of this node.</summary>
    public static void OnMessage(in GossipMessage message, int copies, RingReach reach, IGossipContext context)
    {
        ref ulong state = ref context.StateOf(message.Rumor);
        if (message.Kind == GossipMessageKind.Announce)
        {
            state++;
        }
        else if (message.Kind == GossipMessageKind.Timer && 2 * (state & uint.MaxValue) < (ulong)copies
            && !RingSuccessors.IsToAll(copies, context))
        {
            GossipMessage payload = GossipMessage.Payload(message.Rumor) with { Route = (uint)(state >> RouteShift) };
            RingSuccessors.SendOn(payload, copies, 2 * copies, reach, context);
        }
    }
}
