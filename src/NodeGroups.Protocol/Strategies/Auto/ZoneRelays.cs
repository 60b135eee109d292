using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Routes a rumor so that it crosses to each other zone only once. One member of that zone, the <em>relay</em>,
/// receives the rumor from the origin and forwards it to the rest of the zone.
/// </summary>
/// <remarks>
/// A stream that saturates the origin's link changes its relays with each batch of rumors (slice), and also uses a
/// relay in the origin's own zone. So the origin uploads one copy per zone, and the members of a zone share the
/// remaining uploads. Members without a zone always get their copies from the origin.
/// </remarks>
internal static class ZoneRelays
{
    /// <summary>
    /// Returns whether this node's rumors use relays. Large groups do not use them, because a relay needs a connection
    /// to each member of its zone.
    /// </summary>
    public static bool AppliesTo(IGossipContext context) =>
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

        SendToEach(zones.WithoutZone, payload, context);
    }

    /// <summary>Forwards a rumor to this node's zone if the origin has chosen this node as the relay.</summary>
    /// <remarks>
    /// An origin whose zone tag has not arrived yet counts as being in another zone. Needless copies within a zone cost
    /// less than a repair from another zone.
    /// </remarks>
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

    /// <summary>
    /// Chooses the first of the most responsive members. The slices of a stream use those members round-robin.
    /// </summary>
    private static NodeId ChooseRelay(NodeId[] zone, StreamSlice? slice, IGossipContext context)
    {
        Span<NodeId> fittest = stackalloc NodeId[zone.Length];
        int count = 0;
        int best = int.MaxValue;
        foreach (NodeId member in zone)
        {
            // Until this node has requested acknowledgements, no member is known to keep up.
            int penalty = (context.IsSlow(member) ? 2 : 0) + (context.KeepsUp(member) ? 0 : 1);
            if (penalty < best)
            {
                best = penalty;
                count = 0;
            }

            if (penalty == best)
            {
                fittest[count++] = member;
            }
        }

        return fittest[(int)((slice?.Number ?? 0) % count)];
    }
}
