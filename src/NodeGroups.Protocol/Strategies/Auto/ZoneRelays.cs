using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The route on which a rumor crosses to each other zone once: one member there, the <em>relay</em>, gets it from
/// the origin and sends it to the rest of its zone.</summary>
/// <remarks>A saturated stream changes its relays with each slice, and has one in the origin's own zone, too. So the origin
/// uploads one copy for each zone, and the members of a zone share the rest.</remarks>
internal static class ZoneRelays
{
    /// <summary>Returns whether this node's rumors take this route. It needs a connection for each member of a zone.</summary>
    public static bool Apply(IGossipContext context) =>
        context.Zones is { Far.Length: > 0 } && !GroupSize.LimitsDials(context.MemberCount);

    /// <summary>Sends this node's new rumor.</summary>
    public static void Start(in RumorId rumor, ZoneMap zones, IGossipContext context)
    {
        StreamSlice? slice = context.FindSlice(rumor);
        GossipMessage payload = GossipMessage.Payload(rumor) with { Route = RumorRoute.OfRelays(slice).ToValue() };
        foreach (NodeId[] zone in zones.Far)
        {
            context.Send(ChooseRelay(zone, slice, context), payload);
        }

        if (slice is not null && zones.Near.Length > 0)
        {
            context.Send(ChooseRelay(zones.Near, slice, context), payload);
        }
        else
        {
            SendToEach(zones.Near, payload, context);
        }

        SendToEach(zones.Unplaced, payload, context);
    }

    /// <summary>Forwards a rumor to this node's zone if its origin has chosen this node for that.</summary>
    /// <remarks>An origin whose tags are still under way counts as far. Needless copies within a zone cost less than a
    /// repair from another one.</remarks>
    public static void Forward(in RumorHeader rumor, RumorRoute route, IGossipContext context)
    {
        if (rumor.From != rumor.Id.Origin || rumor.IsRepair || context.Zones is not { } zones)
        {
            return;
        }

        if (route.IsSliced || zones.Home.IndexOf(rumor.From) < 0)
        {
            SendToEach(zones.Near, GossipMessage.Payload(rumor.Id) with { Route = route.ToValue() }, context);
        }
    }

    private static void SendToEach(NodeId[] members, in GossipMessage payload, IGossipContext context)
    {
        foreach (NodeId member in members)
        {
            if (member != payload.Rumor.Origin)
            {
                context.Send(member, payload);
            }
        }
    }

    /// <summary>Chooses the first of the fittest members, or for a slice the one whose turn it is.</summary>
    private static NodeId ChooseRelay(NodeId[] zone, StreamSlice? slice, IGossipContext context)
    {
        Span<NodeId> fittest = stackalloc NodeId[zone.Length];
        int count = 0;
        int best = int.MaxValue;
        foreach (NodeId member in zone)
        {
            // Before this node's first request for receipts, no member is known to keep up.
            int handicap = (context.IsSlow(member) ? 2 : 0) + (context.KeepsUp(member) ? 0 : 1);
            if (handicap < best)
            {
                best = handicap;
                count = 0;
            }

            if (handicap == best)
            {
                fittest[count++] = member;
            }
        }

        return fittest[(int)((slice?.Number ?? 0) % count)];
    }
}
