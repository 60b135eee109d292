using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Tracks the rumors that peers have and this node lacks, and decides when and from which peer repair requests
/// each of them.</summary>
/// <remarks>Most rumors that a digest or a gap in the sequence numbers shows as missing are still in flight. So the
/// node first waits, as <see cref="RequestWaits"/> determines. Then it requests the rumor round-robin from the last
/// three peers that mentioned it and from its origin. The timeout is learned from the replies, and doubles after
/// each full round. If a peer mentions the rumor while a reply is overdue, the backoff is skipped. A rumor that no
/// peer mentions for the retention time is forgotten.</remarks>
internal sealed class MissingRumors(GossipSettings settings, GossipDelays delays, Predicate<NodeId>? isSlow = null)
{
    private const int Limit = 16_384;
    private const int DoublingsLimit = 6;

    /// <summary>From this many missing rumors on, pausing all requests for a busy holder is cheaper than postponing
    /// each one.</summary>
    private const int Backlog = 256;

    /// <summary>Orders requests that are due at the same time. The oldest rumors come first, because later ones wait
    /// for them. In history, the newest come first, so that only the oldest are abandoned.</summary>
    private static readonly Comparer<(long Ticks, long Rank)> s_order = Comparer<(long Ticks, long Rank)>.Create(
        static (one, other) => one.Ticks == other.Ticks ? one.Rank.CompareTo(other.Rank) : one.Ticks.CompareTo(other.Ticks));

    private readonly Dictionary<(NodeId Origin, ulong Sequence), MissingRumor> _missing = [];
    private readonly PriorityQueue<(NodeId Origin, ulong Sequence), (long Ticks, long Rank)> _queue = new(s_order);
    private MonotonicTime _pausedUntil = MonotonicTime.Zero;

    public int Count => _missing.Count;

    /// <summary>Gets the allocated capacity of the table.</summary>
    public int Capacity => _missing.EnsureCapacity(0);

    /// <summary>Gets when to call <see cref="TryTake"/> next.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Never;

    /// <summary>Gets how long the node waits for rumors and replies.</summary>
    public RequestWaits Waits { get; } = new(settings, delays);

    /// <summary>Gets the missing rumors that members may soon evict.</summary>
    public LateRumors Late { get; } = new();

    /// <summary>Gets or sets what can delay requests; null where no link can be full.</summary>
    public IRequestGate? Gate { get; set; }

    /// <summary>Gets how long a strategy has time to request a rumor before repair does.</summary>
    private TimeSpan StrategyTimeout => 20 * settings.RepairInterval;

    private TimeSpan ReplyTimeout => Waits.ReplyTimeout + QueueingDelay.Of(_missing.Count);

    /// <summary>Records that a peer has a rumor which this node lacks.</summary>
    /// <param name="origin">Its origin.</param>
    /// <param name="sequence">Its number.</param>
    /// <param name="holder">The peer.</param>
    /// <param name="now">The time.</param>
    /// <param name="isHistory">Whether it was published before this node joined. Such a rumor is never late.</param>
    /// <returns>True if the rumor was not known as missing.</returns>
    public bool Add(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now, bool isHistory = false)
    {
        Waits.LimitLags(now);
        bool isNew = Add(origin, sequence, holder, Waits.ArrivalDelay, now, isHistory);
        if (isNew && !isHistory)
        {
            Late.Add(origin, sequence);
        }

        return isNew;
    }

    /// <summary>Records that a peer retains a rumor from before this node joined. The rumor is not in flight, and later
    /// rumors wait for it, so the request is due at once.</summary>
    /// <returns>True if the rumor was not known as missing.</returns>
    public bool AddHistory(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        bool isNew = Add(origin, sequence, holder, TimeSpan.Zero, now, isHistory: true);
        ref MissingRumor entry = ref Find(origin, sequence);
        if (!Unsafe.IsNullRef(ref entry) && entry is { Requests: 0, BlocksLater: false })
        {
            (entry.IsHistory, entry.BlocksLater, entry.Due) = (true, true, now);
            Enqueue((origin, sequence), ref entry);
        }

        return isNew;
    }

    /// <summary>Requests a rumor from its origin at once, unless the latest request went there. In a busy group, other
    /// members evict a rumor before the requests to them time out.</summary>
    /// <returns>True if the rumor was not known as missing.</returns>
    public bool AddUrgent(NodeId origin, ulong sequence, MonotonicTime now)
    {
        bool isNew = Add(origin, sequence, origin, now);
        ref MissingRumor entry = ref Find(origin, sequence);
        if (!Unsafe.IsNullRef(ref entry) && entry is { HasArrived: false, IsUrgent: false }
            && entry.RequestedFrom != origin)
        {
            (entry.IsUrgent, entry.Due) = (true, now);
            Enqueue((origin, sequence), ref entry);
        }

        return isNew;
    }

    /// <summary>Records that a peer has announced a rumor to the strategy, which will request it.</summary>
    public void AddAnnounced(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        if (Add(origin, sequence, holder, StrategyTimeout, now))
        {
            Late.Add(origin, sequence);
        }
        else
        {
            ref MissingRumor entry = ref Find(origin, sequence);
            if (!Unsafe.IsNullRef(ref entry) && entry is { Requests: 0, IsUrgent: false })
            {
                entry.Due = MonotonicTime.Max(entry.Due, now + StrategyTimeout);
                entry.IsLeftToStrategy = true;
            }
        }
    }

    /// <summary>Records the age of a rumor that a peer sends next.</summary>
    public void SetAge(NodeId origin, ulong sequence, NodeId holder, TimeSpan age, MonotonicTime now)
    {
        ref MissingRumor entry = ref Find(origin, sequence);
        if (Unsafe.IsNullRef(ref entry) && Add(origin, sequence, holder, StrategyTimeout, now))
        {
            entry = ref Find(origin, sequence);
        }

        if (!Unsafe.IsNullRef(ref entry))
        {
            entry.Age = age;
        }
    }

    /// <summary>Records that the strategy requests a missing rumor from a peer.</summary>
    public void OnRequested(NodeId origin, ulong sequence, NodeId peer, MonotonicTime now)
    {
        AddAnnounced(origin, sequence, peer, now);
        ref MissingRumor entry = ref Find(origin, sequence);
        if (!Unsafe.IsNullRef(ref entry))
        {
            entry.AddRequest(peer, now);
            entry.Requests = Math.Max(1, entry.Requests);
            entry.IsLeftToStrategy = true;
            entry.Due = MonotonicTime.Max(entry.Due, entry.FirstMentioned + StrategyTimeout);
        }
    }

    /// <summary>Schedules a request of the strategy that could not be sent yet. Repair sends it, unless the strategy
    /// soon repeats it successfully.</summary>
    public void TakeOver(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        Add(origin, sequence, holder, delays.ReplyTimeout, now);
        ref MissingRumor entry = ref Find(origin, sequence);
        if (!Unsafe.IsNullRef(ref entry) && entry is { Requests: 0 } or { IsLeftToStrategy: true })
        {
            entry.IsLeftToStrategy = false;
            entry.Due = MonotonicTime.Min(entry.Due, now + delays.ReplyTimeout);
            Enqueue((origin, sequence), ref entry);
        }
    }

    /// <summary>Gets a rumor that must be requested now, and the peer to request it from.</summary>
    /// <returns>False if nothing is due.</returns>
    public bool TryTake(MonotonicTime now, out NodeId origin, out ulong sequence, out NodeId holder)
    {
        while (now >= _pausedUntil && _queue.TryPeek(out (NodeId Origin, ulong Sequence) name, out (long Ticks, long) due)
            && due.Ticks <= now.Ticks)
        {
            _queue.Dequeue();
            if (TryRequest(name, due.Ticks, now, out holder))
            {
                (origin, sequence) = name;
                SetNext();
                return true;
            }
        }

        (origin, sequence, holder) = (default, 0, default);
        SetNext();
        TableTrimming.Trim(_missing, _queue);
        return false;
    }

    /// <summary>Ends the pause for a busy holder, because a reply may have completed its batch.</summary>
    public void Resume()
    {
        _pausedUntil = MonotonicTime.Zero;
        SetNext();
    }

    /// <summary>Records the arrival of consecutive rumors, up to the first one whose age or request state
    /// differs.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="first">The number of the first one.</param>
    /// <param name="most">Their number.</param>
    /// <param name="from">The sender.</param>
    /// <param name="now">The time.</param>
    public ArrivedRumors Complete(NodeId origin, ulong first, int most, NodeId from, MonotonicTime now)
    {
        Waits.LimitLags(now);
        if (_missing.Count == 0)
        {
            return new ArrivedRumors(most, IsRepair: false, Age: default);
        }

        (bool IsAnswer, TimeSpan Age) alike = Describe(origin, first, from) ?? default;
        int count = 0;
        for (; count < most; count++)
        {
            (bool, TimeSpan)? known = Describe(origin, first + (ulong)count, from);
            if ((known ?? default) != alike)
            {
                break;
            }

            if (known is not null)
            {
                Complete(origin, first + (ulong)count, from, now);
            }
        }

        return new ArrivedRumors(count, alike.IsAnswer, alike.Age);
    }

    /// <summary>Records the arrival of a copy of a rumor.</summary>
    /// <returns>True if the copy is the reply to the last request.</returns>
    public bool Complete(NodeId origin, ulong sequence, NodeId from, MonotonicTime now)
    {
        Waits.LimitLags(now);
        if (_missing.Count == 0)
        {
            return false;
        }

        ref MissingRumor entry = ref Find(origin, sequence);
        if (Unsafe.IsNullRef(ref entry))
        {
            return false;
        }

        bool isReply = entry.IsReplyFrom(from);
        if (isReply)
        {
            entry.HasReply = true;
            Waits.OnReply(now - entry.RequestedAt, isFirst: !entry.HasArrived);
        }
        else if (entry.RequestedBefore != from)
        {
            // A late reply to an earlier request includes this node's own timeout. Counted as a lag, it would make the
            // wait grow.
            Waits.OnArrival(now - entry.FirstMentioned, wasRequested: entry.Requests > 0 && !entry.HasArrived);
        }

        if (entry.HasArrived || entry.Requests == 0)
        {
            _missing.Remove((origin, sequence));
            return isReply;
        }

        // Keep the entry for a second copy: a reply in flight, or the copy that arrives without a request.
        entry.HasArrived = true;
        entry.Due = now + (4 * settings.RepairInterval);
        return isReply;
    }

    /// <summary>Records that a peer is no longer a member, so that another gets the request.</summary>
    public void OnHolderGone(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        ref MissingRumor entry = ref Find(origin, sequence);
        if (Unsafe.IsNullRef(ref entry))
        {
            return;
        }

        entry.Requests = Math.Max(0, entry.Requests - 1);
        entry.RequestedFrom = default;
        entry.Due = now;
        entry.RemoveHolder(holder);
        Enqueue((origin, sequence), ref entry);
    }

    /// <summary>Returns whether a rumor is missing and known to be retained.</summary>
    public bool Contains(NodeId origin, ulong sequence)
    {
        ref MissingRumor entry = ref Find(origin, sequence);
        return !Unsafe.IsNullRef(ref entry) && !entry.HasArrived;
    }

    /// <summary>Returns when a peer first mentioned a rumor that is in the table.</summary>
    public MonotonicTime MissingSince(NodeId origin, ulong sequence) => _missing[(origin, sequence)].FirstMentioned;

    /// <summary>Returns how long a rumor that has just arrived was known to be missing; null if it is history, or may
    /// be a reply to a request.</summary>
    public TimeSpan? FindLag(NodeId origin, ulong sequence, NodeId from, MonotonicTime now)
    {
        if (_missing.Count == 0 || !_missing.TryGetValue((origin, sequence), out MissingRumor entry))
        {
            return TimeSpan.Zero;
        }

        return entry.IsHistory || entry.RequestedFrom == from || entry.RequestedBefore == from ? null : now - entry.FirstMentioned;
    }

    /// <summary>Forgets a rumor that has arrived or is lost.</summary>
    public void Forget(NodeId origin, ulong sequence) => _missing.Remove((origin, sequence));

    public void Clear()
    {
        _missing.Clear();
        _queue.Clear();
        Late.Clear();
        Next = MonotonicTime.Never;
    }

    /// <summary>Records a request for a rumor that was taken from the priority queue, if a request is due.</summary>
    private bool TryRequest((NodeId Origin, ulong Sequence) name, long ticks, MonotonicTime now, out NodeId holder)
    {
        holder = default;
        ref MissingRumor entry = ref Find(name.Origin, name.Sequence);
        if (Unsafe.IsNullRef(ref entry) || entry.Queued != ticks)
        {
            return false;
        }

        if (entry is { Requests: 0, HasArrived: false, BlocksLater: false, IsUrgent: false })
        {
            entry.Due = MonotonicTime.Max(entry.Due, entry.FirstMentioned + Waits.ArrivalDelay);
        }

        if (Gate is not null && entry is { HasArrived: false, IsHistory: false, IsUrgent: false })
        {
            entry.Due = MonotonicTime.Max(entry.Due, Gate.FindQueuedUntil(name.Origin, name.Sequence, entry.FirstMentioned, now));
        }

        if (entry.Due > now)
        {
            Enqueue(name, ref entry);
            return false;
        }

        if (entry.HasArrived || now - entry.LastMentioned > settings.Retention)
        {
            _missing.Remove(name);
            return false;
        }

        entry.IsLeftToStrategy = false;
        if (!TryChooseSource(name, entry, now, out holder))
        {
            if (_missing.Count >= Backlog && Gate!.IsReplyExpectedSoon(holder, now))
            {
                _pausedUntil = Gate.FindRetry(entry.FirstMentioned, now);
            }
            else
            {
                entry.Due = Gate!.FindRetry(entry.FirstMentioned, now) + (QueueingDelay.Of(_missing.Count) / 4);
            }

            Enqueue(name, ref entry);
            return false;
        }

        entry.AddRequest(holder, now);
        TimeSpan timeout = ReplyTimeout * (1 << Math.Min(entry.Requests++ / entry.Sources, DoublingsLimit));
        entry.Due = now + TimeSpan.Min(timeout, settings.IdleRepairInterval);
        Enqueue(name, ref entry);
        return true;
    }

    private bool TryChooseSource((NodeId Origin, ulong Sequence) name, in MissingRumor entry, MonotonicTime now, out NodeId holder)
    {
        holder = name.Origin;

        // The origin gets two attempts, because the first reply is often still queued when it times out.
        bool hasOriginFailed = entry.RequestedFrom == holder && entry.RequestedBefore == holder;
        if (!hasOriginFailed && Gate?.PrefersOrigin(name.Origin, name.Sequence, now) == true)
        {
            return Gate.TryRequest(name.Origin, name.Sequence, holder, now);
        }

        for (int skipped = 0; skipped < entry.Sources; skipped++)
        {
            holder = entry.ChooseSource(name.Origin, skipped, isSlow);
            if (Gate?.TryRequest(name.Origin, name.Sequence, holder, now) != false)
            {
                return true;
            }

            // The next source may be slow, or need a new connection.
            if (Gate.IsReplyExpectedSoon(holder, now))
            {
                break;
            }
        }

        return false;
    }

    private bool Add(
        NodeId origin, ulong sequence, NodeId holder, TimeSpan delay, MonotonicTime now, bool isHistory = false)
    {
        if (_missing.Count >= Limit)
        {
            return false;
        }

        ref MissingRumor entry =
            ref CollectionsMarshal.GetValueRefOrAddDefault(_missing, (origin, sequence), out bool exists);
        entry.AddHolder(holder);
        entry.LastMentioned = now;
        if (exists)
        {
            bool isOverdue = entry.Requests > 0 && !entry.HasArrived && !entry.IsLeftToStrategy
                && now - entry.RequestedAt >= ReplyTimeout;
            if (isOverdue && now < entry.Due)
            {
                entry.Due = now;
                Enqueue((origin, sequence), ref entry);
            }

            return false;
        }

        entry.IsHistory = isHistory;
        entry.FirstMentioned = now;
        entry.Due = now + delay;
        Enqueue((origin, sequence), ref entry);
        return true;
    }

    /// <summary>Returns whether a peer's copy would be a reply, and the rumor's stated age; null if the rumor has no
    /// entry.</summary>
    private (bool IsAnswer, TimeSpan Age)? Describe(NodeId origin, ulong sequence, NodeId from)
    {
        ref MissingRumor entry = ref Find(origin, sequence);
        return Unsafe.IsNullRef(ref entry) ? null : (entry.IsReplyFrom(from), entry.Age);
    }

    private void Enqueue((NodeId Origin, ulong Sequence) name, ref MissingRumor entry)
    {
        entry.Queued = entry.Due.Ticks;
        _queue.Enqueue(name, (entry.Queued, entry.IsHistory ? long.MaxValue - (long)name.Sequence : (long)name.Sequence));
        Next = MonotonicTime.Min(Next, MonotonicTime.Max(_pausedUntil, entry.Due));
    }

    private ref MissingRumor Find(NodeId origin, ulong sequence) =>
        ref CollectionsMarshal.GetValueRefOrNullRef(_missing, (origin, sequence));

    private void SetNext() =>
        Next = _queue.TryPeek(out _, out (long Ticks, long) due)
            ? MonotonicTime.Max(_pausedUntil, MonotonicTime.FromOrigin(new TimeSpan(due.Ticks)))
            : MonotonicTime.Never;
}
