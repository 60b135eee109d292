using NodeGroups.Gossip;

namespace NodeGroups.Protocol.Membership;

/// <summary>Spreads member changes: in messages of their own, and with probes.</summary>
/// <remarks>In a large cluster, a change goes to all near peers in one step. Its other sends travel with
/// probes.</remarks>
internal sealed class UpdateSpread(MembershipState state, StartupPhase startup)
{
    /// <summary>Out of this many messages, one goes to a member whether it is connected or not.</summary>
    private const int FreeReceiverInterval = 4;

    private readonly UpdateQueue _queue = new();
    private readonly SpreadPace _pace = new(state.Settings.GossipInterval);

    /// <summary>The number of changes to spread.</summary>
    public int Count => _queue.Count;

    /// <summary>When <see cref="Advance"/> sends next.</summary>
    public MonotonicTime NextDeadline => _queue.HasSentFewerThan(OwnMessagesLimit) ? _pace.Next : MonotonicTime.Never;

    /// <summary>The number of sends up to which a change gets messages of its own.</summary>
    private int OwnMessagesLimit => state.Table.IsLarge ? Neighbours.Count : int.MaxValue;

    private int SendLimit =>
        state.Settings.RetransmitMultiplier * (int)Math.Ceiling(Math.Log2(state.Table.PresentCount + 1));

    /// <summary>Adds a change.</summary>
    public void Add(Member member) => _queue.Add(member);

    /// <summary>Takes the records that a probe carries; first that of its target, if it is suspected or gone.</summary>
    public IReadOnlyList<Member> Piggyback(NodeId target)
    {
        Member? accused = state.Table.Find(target) is { Status: not MemberStatus.Alive } record ? record : null;
        Member[] updates = _queue.Take(1, SendLimit, accused);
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

        bool isToNear = state.Table.IsLarge && state.Connected.Near.AreEnough;
        List<Member> receivers = isToNear
            ? state.Connected.Draw(Neighbours.Count, state.Table, state.Self.Id, state.Self.Id, state.Random)
            : DrawFewReceivers();
        if (receivers.Count == 0)
        {
            _queue.Clear();
            return;
        }

        _pace.OnSent(state.Now, localHealth);

        // In a crowd, the seed node is often the only receiver, and needs no repetitions from everybody.
        int sends = isToNear || state.Crowd.IsActive ? Neighbours.Count : receivers.Count;
        MemberUpdates message = new(_queue.Take(sends, SendLimit, fewerThan: OwnMessagesLimit));
        foreach (Member receiver in receivers)
        {
            state.Send(receiver.ToPeer(), message);
        }
    }

    private List<Member> DrawFewReceivers()
    {
        bool isFree = state.Random.NextInt32(FreeReceiverInterval) == 0;
        List<Member> receivers = state.Connected.DrawReceivers(
            state.Settings.GossipFanout, isFree, state.Table, state.Self.Id, state.Random);

        // The others of a crowd get their news from there.
        if (state.Crowd.IsActive && state.Entrance is { } seed && !receivers.Contains(seed))
        {
            receivers.Add(seed);
        }

        return receivers;
    }
}
