using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Protects the first hop of a rumor that travels on rings. Receivers acknowledge the origin's copies, and the origin
/// sends more copies if most are not acknowledged.
/// </summary>
/// <remarks>
/// A rumor spreads only if some of the origin's copies arrive. A receiver acknowledges such a copy by announcing the
/// rumor back to the origin. If fewer than half of the copies are acknowledged within a round trip plus a margin, the
/// origin sends the same number again on other rings. At the origin, bits 0 to 31 of the rumor's state count the
/// acknowledgements, and the higher bits hold the route.
/// </remarks>
internal static class RingFirstHop
{
    private const int RouteShift = 32;
    private static readonly LatencyMultiple s_ackTimeout = new(Means: 2, Bounds: 0.25);

    /// <summary>
    /// At the origin, starts the wait for acknowledgements. At a receiver of the origin's copy, acknowledges the copy.
    /// </summary>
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
            context.SetTimer(rumor.Id, s_ackTimeout.In(context));
        }
        else
        {
            context.Send(rumor.From, GossipMessage.Announce(rumor.Id, rumor.Hops));
        }
    }

    /// <summary>
    /// Gets the route of a local rumor that awaits acknowledgements; the default value for any other rumor.
    /// </summary>
    public static RumorRoute RouteOf(in RumorId rumor, IGossipContext context) =>
        RumorRoute.TryRead(context.StateOf(rumor) >> RouteShift, out RumorRoute route) ? route : default;

    /// <summary>Handles an acknowledgement, or the timeout, for a rumor that this node published.</summary>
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
