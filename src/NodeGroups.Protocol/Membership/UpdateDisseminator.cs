using NodeGroups.Gossip;

namespace NodeGroups.Protocol.Membership;

/// <summary>Gossips member updates, such as joins, suspicions and departures, in dedicated messages and piggybacked on
/// probes.</summary>
/// <remarks>
/// <para>In a large cluster, a node sends an update to about eight recently probed peers at once, and then only
/// piggybacks it. Every member thus receives the update eight times.</para>
/// <para>That is too much when hundreds of nodes join at once. A seed node that admits many nodes therefore sends its
/// updates directly to every member, as an <see cref="Announcement"/>. The receivers then stop gossiping those joins.
/// If the seed node fails, the gossip continues.</para>
/// </remarks>
internal sealed class UpdateDisseminator(MembershipState state, StartupPhase startup)
{
    /// <summary>On average, one in this many messages also goes to a random member, connected or not.</summary>
    private const int FreeReceiverInterval = 4;

    /// <summary>The delay after an announcement, per member that has to handle it.</summary>
    private static readonly TimeSpan s_pausePerMember = TimeSpan.FromMilliseconds(1);

    /// <summary>How long after an announcement this node also sends its updates to the announcing node.</summary>
    private static readonly TimeSpan s_announcerRetention = TimeSpan.FromSeconds(5);

    private readonly UpdateQueue _queue = new();
    private readonly UpdateThrottle _throttle = new(state.Settings.GossipInterval);
    private MonotonicTime _announcesUntil;
    private MonotonicTime _nextAnnouncement;
    private (NodeId Id, MonotonicTime Until) _announcer;

    public int Count => _queue.Count;

    /// <summary>When <see cref="Advance"/> sends next.</summary>
    public MonotonicTime NextDeadline => !_queue.HasSentFewerThan(DedicatedSendLimit) ? MonotonicTime.Never
        : IsAnnouncing ? _nextAnnouncement
        : _throttle.Next;

    private bool IsAnnouncing => state.Now < _announcesUntil;

    /// <summary>An update gets dedicated messages until it has been sent this many times. After that, it is only
    /// piggybacked.</summary>
    private int DedicatedSendLimit => state.Table.IsLarge ? Neighbours.Count : int.MaxValue;

    private int SendLimit =>
        state.Settings.RetransmitMultiplier * (int)Math.Ceiling(Math.Log2(state.Table.PresentCount + 1));

    public void Add(Member member) => _queue.Add(member);

    /// <summary>Sends updates directly to every member until the given time.</summary>
    public void AnnounceUntil(MonotonicTime end) => _announcesUntil = end;

    /// <summary>Stops gossiping the records of alive members that another node has sent to everyone. Failures are still
    /// gossiped, because that node may not reach every member.</summary>
    public void OnAnnounced(NodeId sender, IReadOnlyList<Member> records)
    {
        _announcer = (sender, state.Now + s_announcerRetention);
        foreach (Member record in records.Where(static record => record.Status == MemberStatus.Alive))
        {
            _queue.RemoveUpTo(record);
        }
    }

    /// <summary>Takes the records to piggyback on a probe. The target's own record is included if the target is
    /// suspected or gone.</summary>
    public IReadOnlyList<Member> Piggyback(NodeId target)
    {
        Member? accused = state.Table.Find(target) is { Status: not MemberStatus.Alive } record ? record : null;
        Member[] updates = IsAnnouncing ? [] : _queue.Take(1, SendLimit, accused);
        return accused is not null && !updates.Contains(accused) ? [accused, .. updates] : updates;
    }

    /// <summary>Sends the updates that are due: the first ones at once, and further ones at a throttled rate.</summary>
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
            // Send at once and only once, because the sponsor notifies the others. An introduction that follows
            // immediately then includes the groups that this node has joined.
            _throttle.OnAwaitedSent(state.Now);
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

        _throttle.OnSent(state.Now, localHealth);
        int sends = state.Table.IsLarge ? Neighbours.Count : receivers.Count;
        MemberUpdates message = new(_queue.Take(sends, SendLimit, fewerThan: DedicatedSendLimit));
        if (state.Table.IsLarge && message.Updates.Any(static record => record.Status == MemberStatus.Dead))
        {
            // A member that has just joined may not be among anyone's recently probed peers yet. Only a death is urgent
            // enough to dial it.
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
