using NodeGroups.Gossip;

namespace NodeGroups.Protocol.Membership;

/// <summary>Spreads member changes: in messages of their own, and with probes.</summary>
/// <remarks>In a large cluster, a change goes to all near peers in one step. Its other sends travel with
/// probes. So every member gets it eight times, which is too much when hundreds join at once. A seed node that admits
/// many therefore sends its changes to every member, and that <see cref="Announcement"/> ends their gossip. If the seed
/// node fails, the gossip simply continues.</remarks>
internal sealed class UpdateSpread(MembershipState state, StartupPhase startup)
{
    /// <summary>Out of this many messages, one goes to a member whether it is connected or not.</summary>
    private const int FreeReceiverInterval = 4;

    /// <summary>The pause after an announcement, for each member that has to handle it.</summary>
    private static readonly TimeSpan s_pausePerMember = TimeSpan.FromMilliseconds(1);

    /// <summary>How long a node sends its changes to the sender of an announcement, too.</summary>
    private static readonly TimeSpan s_announcerMemory = TimeSpan.FromSeconds(5);

    private readonly UpdateQueue _queue = new();
    private readonly SpreadPace _pace = new(state.Settings.GossipInterval);
    private MonotonicTime _announcesUntil;
    private MonotonicTime _nextAnnouncement;
    private (NodeId Id, MonotonicTime Until) _announcer;

    /// <summary>The number of changes to spread.</summary>
    public int Count => _queue.Count;

    /// <summary>When <see cref="Advance"/> sends next.</summary>
    public MonotonicTime NextDeadline => !_queue.HasSentFewerThan(OwnMessagesLimit) ? MonotonicTime.Never
        : IsAnnouncing ? _nextAnnouncement
        : _pace.Next;

    private bool IsAnnouncing => state.Now < _announcesUntil;

    /// <summary>The number of sends up to which a change gets messages of its own.</summary>
    private int OwnMessagesLimit => state.Table.IsLarge ? Neighbours.Count : int.MaxValue;

    private int SendLimit =>
        state.Settings.RetransmitMultiplier * (int)Math.Ceiling(Math.Log2(state.Table.PresentCount + 1));

    /// <summary>Adds a change.</summary>
    public void Add(Member member) => _queue.Add(member);

    /// <summary>Sends the changes to every member for some time.</summary>
    public void AnnounceUntil(MonotonicTime end) => _announcesUntil = end;

    /// <summary>Stops to spread the records of alive members that another node has sent to all. Failures still spread,
    /// since that node may not reach every member.</summary>
    public void OnAnnounced(NodeId sender, IReadOnlyList<Member> records)
    {
        _announcer = (sender, state.Now + s_announcerMemory);
        foreach (Member record in records.Where(static record => record.Status == MemberStatus.Alive))
        {
            _queue.RemoveUpTo(record);
        }
    }

    /// <summary>Takes the records that a probe carries; first that of its target, if it is suspected or gone.</summary>
    public IReadOnlyList<Member> Piggyback(NodeId target)
    {
        Member? accused = state.Table.Find(target) is { Status: not MemberStatus.Alive } record ? record : null;
        Member[] updates = IsAnnouncing ? [] : _queue.Take(1, SendLimit, accused);
        return accused is not null && !updates.Contains(accused) ? [accused, .. updates] : updates;
    }

    /// <summary>Sends what is due: the first changes at once, more of them at the pace.</summary>
    /// <param name="localHealth">The prober's <see cref="Prober.LocalHealth"/>. A node that misses answers is likely to
    /// be overloaded, or its network is. It sends less often, because suspicions cause messages, and these would keep
    /// up the overload that caused the suspicions.</param>
    public void Advance(int localHealth)
    {
        if (state.Now < NextDeadline)
        {
            return;
        }

        if (startup.Sponsor is { } sponsor)
        {
            // At once and only once, as the sponsor informs the others: an introduction that follows immediately
            // includes the groups that this node has joined.
            _pace.OnAwaitedSent(state.Now);
            state.Send(sponsor, new MemberUpdates(_queue.Take(SendLimit, SendLimit)));
            return;
        }

        if (IsAnnouncing)
        {
            Announce();
            return;
        }

        List<Member> receivers = state.Table.IsLarge ? DrawNearReceivers() : DrawFewReceivers();
        if (receivers.Count == 0)
        {
            _queue.Clear();
            return;
        }

        _pace.OnSent(state.Now, localHealth);
        int sends = state.Table.IsLarge ? Neighbours.Count : receivers.Count;
        MemberUpdates message = new(_queue.Take(sends, SendLimit, fewerThan: OwnMessagesLimit));
        if (state.Table.IsLarge && message.Updates.Any(static record => record.Status == MemberStatus.Dead))
        {
            // A member that has just joined may be near to nobody yet. Only a death is urgent enough for a dial to it.
            NodeId[] neighbours = state.Table.NeighboursOf(state.Self.Id);
            receivers = [.. receivers.Union(neighbours.Select(id => state.Table.Find(id)!))];
        }

        foreach (Member receiver in receivers)
        {
            state.Send(receiver.ToPeer(), message);
        }
    }

    private void Announce()
    {
        _nextAnnouncement = state.Now + (s_pausePerMember * state.Table.PresentCount);
        Member[] changes = _queue.TakeAll();
        foreach (Member member in state.Table.Present.Where(member => member.Id != state.Self.Id))
        {
            state.Send(member.ToPeer(), changes, static (part, _) => Announcement.Of(part));
        }
    }

    private List<Member> DrawNearReceivers()
    {
        List<Member> receivers =
            state.Connected.DrawWithoutDial(Neighbours.Count, state.Table, state.Self.Id, state.Self.Id, state.Random);
        if (state.Now < _announcer.Until && state.Table.Find(_announcer.Id) is { IsPresent: true } announcer
            && !receivers.Contains(announcer))
        {
            receivers.Add(announcer);
        }

        return receivers;
    }

    private List<Member> DrawFewReceivers()
    {
        bool isFree = state.Random.NextInt32(FreeReceiverInterval) == 0;
        return state.Connected.DrawReceivers(
            state.Settings.GossipFanout, isFree, state.Table, state.Self.Id, state.Random);
    }
}
