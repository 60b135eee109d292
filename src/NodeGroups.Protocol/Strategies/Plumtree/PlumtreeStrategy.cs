using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The Plumtree gossip strategy (Leitão, Pereira and Rodrigues, Epidemic Broadcast Trees, 2007). Payloads travel on
/// eager links, which form a tree, and announcements travel on the remaining, lazy links.
/// </summary>
/// <remarks>
/// <para>A node has links to its successors and predecessors on a few rings, so links are mutual and connect all
/// members. Each link starts eager. A duplicate payload makes its link lazy on both sides (a prune), and the remaining
/// eager links form a tree that all origins share. If an announced rumor does not arrive, the node requests it, which
/// makes that link eager again (a graft).</para>
/// <para>The copies of one rumor break a cycle at one link. Concurrent rumors would break it at several links and
/// disconnect a part of the tree. So, unlike in the paper, only a sample of the rumors changes links while many are in
/// flight. Nodes that measure the same rate select the same sample.</para>
/// <para>The tree can still become disconnected. So rumors outside the sample can also cause a graft, at a limited
/// rate: a superfluous eager link costs a few payloads, whereas a missing link delays all rumors. The first copy of a
/// selected rumor can also arrive on a lazy link, if it was sent before the prune. The node then grafts that link, so
/// that all links that the last selected rumor used are eager.</para>
/// <para>Bit 0 of a member's state is set if the link is lazy.</para>
/// </remarks>
internal sealed class PlumtreeStrategy(PlumtreeOptions options) : IRunAware
{
    private const ulong LazyBit = 1;

    /// <summary>Eight times the latency, taken halfway between its mean and its upper bound.</summary>
    private static readonly LatencyMultiple s_wait = new(Means: 4, Bounds: 4);

    private readonly NodeId[] _neighbours = new NodeId[2 * options.Rings];
    private readonly AnnouncementTable _announced =
        new(new AnnouncementWaits(s_wait, s_wait, Jitter: 0.5, options.MinimumGraftDelay, options.MaximumGraftDelay));
    private readonly RumorRateSampler _sampler = new();
    private readonly HeldAnnouncements _held = new();
    private MonotonicTime _lastGraft;

    /// <summary>Gets the current minimum wait for an announced rumor.</summary>
    public TimeSpan GraftDelayIn(IGossipContext context) => _announced.DelayIn(context);

    public int CountAlike(in RumorHeader first, int count, IGossipContext context)
    {
        count = _sampler.CountUntilSelected(first.Id, count, GraftDelayIn(context));
        return HeldAnnouncements.CountUntilAnnouncement(first.Id, _announced.CountUntilAnnounced(first.Id, count));
    }

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        _sampler.OnRumors(context.RunLength, context.Now);
        bool isOnRoute = _announced.Complete(rumor, context);
        if (isOnRoute && rumor.From != context.Self)
        {
            MakeLinkEager(rumor.From, rumor.Id, context);
        }

        // An overloaded node receives new rumors slowly, but announcing each rumor would overload its neighbours too.
        bool isHeld = (_sampler.IsFast || _announced.AreManyAwaited) && !ChangesLinks(rumor.Id, context) && _held.TryHold(rumor, context);
        Forward(rumor.Id, rumor.From, rumor.Hops, isOnRoute, context, isHeld);
    }

    public void OnRound(IGossipContext context)
    {
        foreach (RumorHeader rumor in _held.TakeAll())
        {
            GossipMessage announcement = GossipMessage.Announce(rumor.Id, rumor.Hops);
            foreach (NodeId neighbour in _neighbours.AsSpan(0, FindNeighbours(context)))
            {
                if (neighbour != rumor.From && (rumor.IsRepair || IsLazy(neighbour, context)))
                {
                    context.Send(neighbour, announcement);
                }
            }
        }
    }

    public void OnMessage(NodeId from, in GossipMessage message, IGossipContext context)
    {
        switch (message.Kind)
        {
            case GossipMessageKind.Payload:
                OnDuplicate(from, message, context);
                break;
            case GossipMessageKind.Announce:
                _announced.Add(message.Rumor, from, 0, context);
                break;
            case GossipMessageKind.Prune:
                context.StateOf(from) |= LazyBit;
                break;
            case GossipMessageKind.Graft:
                context.StateOf(from) &= ~LazyBit;
                break;
            case GossipMessageKind.Timer when _announced.TryChoose(message.Rumor, context, out NodeId announcer):
                Request(announcer, message.Rumor, context);
                break;
        }
    }

    private static bool IsLazy(NodeId neighbour, IGossipContext context) =>
        (context.StateOf(neighbour) & LazyBit) != 0;

    private bool ChangesLinks(in RumorId rumor, IGossipContext context) =>
        _sampler.IsSelected(rumor, GraftDelayIn(context));

    /// <summary>Makes a link eager on both sides if the first copy of a selected rumor arrived on it.</summary>
    private void MakeLinkEager(NodeId from, in RumorId rumor, IGossipContext context)
    {
        if (IsLazy(from, context) && ChangesLinks(rumor, context))
        {
            // No rumor has the sequence number 0, so this graft requests no payload.
            context.StateOf(from) &= ~LazyBit;
            context.Send(from, new GossipMessage(GossipMessageKind.Graft, rumor with { Sequence = 0 }));
        }
    }

    private void Request(NodeId announcer, in RumorId rumor, IGossipContext context)
    {
        if (ChangesLinks(rumor, context) || context.Now - _lastGraft > GraftDelayIn(context))
        {
            _lastGraft = context.Now;
            context.StateOf(announcer) &= ~LazyBit;
            context.Send(announcer, new GossipMessage(GossipMessageKind.Graft, rumor));
        }
        else
        {
            context.Send(announcer, GossipMessage.Request(rumor));
        }
    }

    private void OnDuplicate(NodeId from, in GossipMessage payload, IGossipContext context)
    {
        switch (_announced.OnDuplicate(payload, context))
        {
            case DuplicateKind.FirstOnRoute:
                MakeLinkEager(from, payload.Rumor, context);
                Forward(payload.Rumor, from, payload.Hops, isOnRoute: true, context);
                break;
            case DuplicateKind.Redundant when ChangesLinks(payload.Rumor, context):
                context.StateOf(from) |= LazyBit;
                context.Send(from, new GossipMessage(GossipMessageKind.Prune, payload.Rumor));
                break;
        }
    }

    /// <summary>
    /// Forwards a rumor. A rumor that arrived only by repair is announced on every link, so that a disconnected part of
    /// the tree learns of it.
    /// </summary>
    private void Forward(
        in RumorId rumor, NodeId from, int hops, bool isOnRoute, IGossipContext context, bool isHeld = false)
    {
        GossipMessage payload = GossipMessage.Payload(rumor);
        GossipMessage announcement = GossipMessage.Announce(rumor, hops);
        foreach (NodeId neighbour in _neighbours.AsSpan(0, FindNeighbours(context)))
        {
            bool isLazy = !isOnRoute || IsLazy(neighbour, context);
            if (neighbour != from && !(isLazy && isHeld))
            {
                context.Send(neighbour, isLazy ? announcement : payload);
            }
        }
    }

    private int FindNeighbours(IGossipContext context)
    {
        int members = context.MemberCount;
        if (context.RingPosition(0, context.Self) < 0)
        {
            return context.DrawPeers(_neighbours);
        }

        int count = 0;
        for (int ring = 0; ring < options.Rings; ring++)
        {
            int position = context.RingPosition(ring, context.Self);
            count = Add(context.RingMember(ring, (position + 1) % members), count, context);
            count = Add(context.RingMember(ring, (position + members - 1) % members), count, context);
        }

        return count;
    }

    private int Add(NodeId neighbour, int count, IGossipContext context)
    {
        if (neighbour != context.Self && !_neighbours.AsSpan(0, count).Contains(neighbour))
        {
            _neighbours[count++] = neighbour;
        }

        return count;
    }
}
