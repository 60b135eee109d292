using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Stores the rumors of one group: the ids of those that this node has had, and the payloads that it retains
/// so that other members can fetch them.</summary>
/// <remarks>
/// <para>Payloads are limited by number, bytes and age, and the oldest is evicted first. This node's own rumors stay
/// longer while members need them. The age counts from the publication. If it counted from the arrival, each starting
/// node would keep a rumor alive for the next one.</para>
/// <para>Ids are kept longer than payloads. An origin's ids stay while it is a member. After that, they stay until none
/// of its rumors was received or offered for <see cref="GossipSettings.OriginMemory"/>.</para>
/// </remarks>
internal sealed class RumorStore(GossipSettings settings, GroupPeers peers, Predicate<NodeId> isClusterMember, RetentionBudget? budget = null)
{
    private const int FreeLimit = 256;

    private readonly OriginTable _origins = new(settings, peers.Self, isClusterMember);

    private readonly AgeOrder _order = new();
    private readonly PayloadArena _payloads = new();
    private readonly double _shareOfRumor = 1.0 / settings.RetainedRumorsLimit;
    private readonly double _shareOfByte = 1.0 / settings.RetainedBytesLimit;

    /// <summary>A pool of objects for the next rumors. Reusing them costs the garbage collector much less than old
    /// objects that point to new ones.</summary>
    private readonly Stack<StoredRun> _free = new();

    /// <summary>Rumors of this node that were set aside instead of evicted; see <see cref="NeededAfter"/>. Each run
    /// has a single rumor.</summary>
    private readonly Queue<StoredRun> _needed = new();

    /// <summary>The members that have recently left the group, with the time, the earliest first.</summary>
    private readonly OrderedDictionary<NodeId, MonotonicTime> _left = [];
    private double _neededShare;
    private int _latestBytes;

    /// <summary>Gets or sets how many rumors this node has published.</summary>
    public ulong Published { get; set; }

    /// <summary>Gets or sets the number after which members may still need this node's rumors. These are evicted last,
    /// as long as they take at most half of the capacity.</summary>
    public ulong NeededAfter { get; set; } = ulong.MaxValue;

    /// <summary>Gets or sets the number after which this node awaits acknowledgements. The budget does not evict those
    /// rumors.</summary>
    public ulong AwaitedAfter { get; set; }

    /// <summary>Gets or sets the test for a rumor of this node that a member is still fetching. Such a rumor does not
    /// expire.</summary>
    public Func<ulong, MonotonicTime, bool> IsUnacked { get; set; } = static (_, _) => false;

    /// <summary>Gets when <see cref="Expire"/> has origins to forget.</summary>
    public MonotonicTime NextForgetting { get; private set; } = MonotonicTime.Never;

    /// <summary>Gets the origins in the order of their first rumors.</summary>
    public IReadOnlyList<OriginLog> Origins => _origins.All;

    /// <summary>Gets the last sequence numbers of forgotten origins.</summary>
    public ForgottenOrigins ForgottenOrigins => _origins.Forgotten;

    /// <summary>Gets or sets a value indicating whether this node has learned each origin's sequence number at the
    /// time of its join; see <see cref="WatermarkQueries"/>.</summary>
    public bool AreStartsKnown { get; set; }

    /// <summary>Gets or sets the view from before a cluster merge, while the new members' sequence numbers are being
    /// queried.</summary>
    public GroupView? BeforeMerge { get; set; }

    /// <summary>Gets how often rumors that this node has never had were classified as history (published before its
    /// join).</summary>
    public int Histories { get; private set; }

    /// <summary>Gets how many rumors are retained.</summary>
    public int Count { get; private set; }

    /// <summary>Gets how many payload bytes are retained.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets a value indicating whether another rumor like the latest displaces the oldest.</summary>
    public bool IsFull => IsAtLimit || budget?.IsPruning(this) == true;

    /// <summary>Gets the memory that counts in the budget; 0 without one.</summary>
    public long Footprint { get; private set; }

    /// <summary>Gets a value indicating whether <see cref="Prune"/> has anything to do.</summary>
    public bool CanPrune => Count > _needed.Count || CanPruneNeeded;

    /// <summary>Gets a value indicating whether all members have acknowledged the oldest rumor.</summary>
    public bool IsOldestAcked => _order.Oldest is { } oldest && oldest.Sequence <= oldest.Origin.Acked;

    /// <summary>Gets when the oldest retained rumor arrived; zero if there is none.</summary>
    public MonotonicTime OldestArrival => _order.Oldest?.Arrived ?? MonotonicTime.Zero;

    /// <summary>Gets the total ever stored, in multiples of the retention limits.</summary>
    public double Stored { get; private set; }

    private bool IsAtLimit =>
        Count >= settings.RetainedRumorsLimit || (Count > 0 && Bytes + _latestBytes > settings.RetainedBytesLimit);

    /// <summary>Gets a value indicating whether the oldest rumor that was set aside may be evicted. Rumors that only
    /// silent members need may keep half of the store.</summary>
    private bool CanPruneNeeded => _needed.TryPeek(out StoredRun? oldest)
        && (oldest.Sequence <= NeededAfter || (oldest.Sequence <= AwaitedAfter && 2 * _needed.Count > Count));

    /// <summary>Gets the part of the limits that payloads take.</summary>
    public double ShareOf(long bytes, int rumors = 1) => double.MaxNative(rumors * _shareOfRumor, bytes * _shareOfByte);

    public OriginLog? FindOrigin(NodeId origin) => _origins.Find(origin);

    /// <summary>Finds or adds an origin; null if it is unknown and the limit is reached.</summary>
    public OriginLog? GetOrigin(NodeId origin, MonotonicTime now)
    {
        OriginLog? log = _origins.Get(origin, now);
        if (log is null)
        {
            return null;
        }

        if (origin != peers.Self)
        {
            NextForgetting = NextForgetting.IsNever && !peers.View.Contains(origin)
                ? now + settings.OriginMemory
                : NextForgetting;
        }
        else if (log.IsFresh)
        {
            // The numbering continues after the group was forgotten, so this node's earlier rumors count as known.
            log.IsFresh = false;
            log.Window.RaiseWatermark(Published, lost: null);
        }

        return log;
    }

    /// <summary>Remembers members that have left, for as long as others remember their rumors.</summary>
    public void AddLeft(IReadOnlyList<Member> members, MonotonicTime now)
    {
        foreach (Member member in members)
        {
            _left.Remove(member.Id);
            _left.Add(member.Id, now);
        }

        while (_left.Count > settings.StrangersLimit
            || (_left.Count > 0 && now - _left.GetAt(0).Value > settings.OriginMemory))
        {
            _left.RemoveAt(0);
        }
    }

    /// <summary>Returns whether all rumors of a newly seen origin were meant for this node. An origin that was never a
    /// member here may come from another cluster, with its own history.</summary>
    public bool CountsLossesOf(NodeId origin) => (AreStartsKnown ? peers.View : BeforeMerge) is { } view && WasMember(origin, view);

    /// <summary>Decides at the first contact with an origin from which number on its losses count.</summary>
    /// <param name="log">The origin.</param>
    /// <param name="next">The number after those that the contact shows to be older.</param>
    public void DecideStart(OriginLog log, ulong next)
    {
        if (!log.IsFresh)
        {
            return;
        }

        bool isKnown = log.WasCounted || CountsLossesOf(log.Origin) || (AreStartsKnown && log.Window.Watermark > 0);
        log.IsFresh = false;
        log.HasJoinedInMerge = !isKnown && BeforeMerge is not null && WasMember(log.Origin, peers.View);
        if (isKnown)
        {
            log.Window.RaiseWatermark(RemovedGroups.BaseOf(next), lost: null);
        }

        Histories += !isKnown && next - 1 > log.Window.Watermark ? 1 : 0;
        log.Window.CountLossesFrom(isKnown ? log.Window.Watermark + 1 : next);
    }

    /// <summary>Classifies expired rumors as history if their origin left before this node joined. The first digest may
    /// have come from a member that was also joining, and have shown only the oldest rumors.</summary>
    public void ExtendHistory(OriginLog log, ulong lastExpired)
    {
        // A gap beyond the window stems from a burst, which may be recent.
        bool isTracked = lastExpired > Math.Max(log.History, log.Window.Watermark) && lastExpired - log.Window.Watermark <= (ulong)settings.TrackedRumors;
        if (isTracked && log.FirstNonHistory > lastExpired && !WasMember(log.Origin, peers.View))
        {
            Histories++;
            log.Window.CountLossesFrom(lastExpired + 1);
        }
    }

    /// <summary>Classifies all rumors of a departed origin as history, when none of them is retained.</summary>
    public void AddForgotten(NodeId origin, ulong watermark)
    {
        ulong known = ForgottenOrigins.WatermarkOf(origin);
        ForgottenOrigins.Add(origin, watermark);
        Histories += ForgottenOrigins.WatermarkOf(origin) > known ? 1 : 0;
    }

    /// <summary>Returns whether this node has, or had, a rumor.</summary>
    public bool Knows(NodeId origin, ulong sequence) => sequence > 0 && (origin == peers.Self
        ? sequence <= Published
        : FindOrigin(origin)?.Window.Knows(sequence) ?? false);

    /// <summary>Returns whether a rumor can exist and has not been here.</summary>
    public bool IsMissing(NodeId origin, ulong sequence) =>
        sequence is > 0 and <= long.MaxValue && !origin.IsNone && origin != peers.Self && !Knows(origin, sequence);

    /// <summary>Finds a retained rumor.</summary>
    public RunPart? Find(NodeId origin, ulong sequence) => FindOrigin(origin)?.Find(sequence);

    /// <summary>Adds as many leading rumors as fit into one entry, at least one. Then evicts the oldest rumors beyond a
    /// limit, which may include new ones.</summary>
    /// <param name="rumors">The rumors.</param>
    /// <param name="origin">Their origin.</param>
    /// <param name="age">The time since their publication.</param>
    /// <param name="now">The time.</param>
    public RunPart Add(in RumorSlice rumors, OriginLog origin, TimeSpan age, MonotonicTime now)
    {
        // First, because the caller still has to forward the new rumors.
        budget?.Prune();
        StoredRun run = _free.TryPop(out StoredRun? free) ? free : new StoredRun();
        run.Set(rumors.First, rumors.Sequence, origin, age, now);
        ReadOnlyMemory<byte> payload = rumors.First.Payload;
        if (rumors.Run is { } several)
        {
            ReadOnlySpan<byte> payloads = several.Payloads.Span;
            int count = Math.Min(several.Count, settings.RetainedRumorsLimit);
            ReadOnlyMemory<byte> copy =
                _payloads.Add(ref payloads, ref count, settings.RetainedBytesLimit, out PayloadArena.Block block);
            run.SetPayloads(count, copy, block);
        }
        else if (payload.Length <= PayloadArena.PayloadLimit || IsAtLimit)
        {
            // A larger payload is worth a copy only in a stream, where it takes the memory of the one it displaces.
            run.SetPayloads(1, _payloads.Add(payload.Span, out PayloadArena.Block block), block);
        }
        else
        {
            run.SetPayloads(1, PayloadCopy.Of(payload), block: null);
        }

        return Add(run, isOld: age > TimeSpan.Zero);
    }

    /// <summary>Removes the rumors older than the retention, and the origins that have been gone for long.</summary>
    public void Expire(MonotonicTime now)
    {
        while (_needed.TryPeek(out StoredRun? needed) && needed.AgeAt(now) >= settings.Retention
            && !IsUnacked(needed.Sequence, now))
        {
            Remove(TakeNeeded());
        }

        while (_order.Oldest is { } oldest && oldest.AgeAt(now) >= settings.Retention)
        {
            if (oldest.Origin.Origin == peers.Self && IsUnacked(oldest.Sequence, now))
            {
                SetOldestAside();
            }
            else
            {
                Remove(_order.TakeOldest());
            }
        }

        if (NextForgetting <= now)
        {
            ForgetOrigins(now);
        }
    }

    /// <summary>Removes the oldest entry for the budget, or sets it aside if it is needed.</summary>
    public void Prune()
    {
        if (CanPruneNeeded)
        {
            Remove(TakeNeeded());
        }
        else if (IsNeeded(_order.Oldest!))
        {
            SetOldestAside();
        }
        else
        {
            Remove(_order.TakeOldest());
        }
    }

    /// <summary>Resets the strategy's state of every rumor.</summary>
    public void ClearStates()
    {
        foreach (StoredRun run in _order.All.Concat(_needed))
        {
            run.ClearStates();
        }
    }

    /// <summary>Removes every payload, and keeps the ids. What origins publish before their next rumor arrives does not
    /// count as lost.</summary>
    public void Clear()
    {
        while (Count > 0)
        {
            Remove(_needed.Count > 0 ? TakeNeeded() : _order.TakeOldest());
        }

        AreStartsKnown = false;
        ForgottenOrigins.EndCounts();
        foreach (OriginLog origin in _origins.All)
        {
            (origin.IsFresh, origin.WasCounted, origin.HasSentRumor) = (true, false, false);
        }
    }

    /// <summary>Forgets origins that have been gone for long.</summary>
    public void ForgetOrigins(MonotonicTime now) => NextForgetting = _origins.Forget(peers.View, now);

    private bool WasMember(NodeId origin, GroupView view) => view.Contains(origin) || peers.HasFailed(origin) || _left.ContainsKey(origin);

    private RunPart Add(StoredRun run, bool isOld)
    {
        RunPart added = new(run, run.Sequence, run.Count);
        int bytes = added.Bytes;
        if (isOld)
        {
            // A run that is in its origin's log but not in the order would never be removed.
            _order.ReserveOld();
        }

        run.Origin.Add(run);
        _order.Add(run, isOld);
        Count += run.Count;
        Bytes += bytes;
        Charge(bytes + RetentionBudget.EntryBytes);
        budget?.Headers.Add(run.Trace);
        Stored += ShareOf(bytes, run.Count);
        _latestBytes = bytes / run.Count;
        while (Count > 1 && (Count > settings.RetainedRumorsLimit || Bytes > settings.RetainedBytesLimit))
        {
            Displace(latest: run);
        }

        return added;
    }

    /// <summary>Removes the oldest rumors, or sets one aside if it is needed.</summary>
    private void Displace(StoredRun latest)
    {
        if (_needed.Count > 0
            && (_needed.Peek().Sequence <= NeededAfter || _neededShare > 0.5 || Count - _needed.Count <= 1))
        {
            Remove(TakeNeeded());
            return;
        }

        StoredRun oldest = _order.Oldest!;
        int surplus = Math.Max(1, Count - settings.RetainedRumorsLimit);
        if (surplus < oldest.Count)
        {
            RemoveFirst(oldest, surplus);
        }
        else if (IsNeeded(oldest))
        {
            SetOldestAside();
        }
        else
        {
            Remove(_order.TakeOldest(), isInUse: oldest == latest);
        }
    }

    private bool IsNeeded(StoredRun run) => run.Sequence > NeededAfter && run.Origin.Origin == peers.Self;

    private void SetOldestAside()
    {
        // Enqueue first, so that the run stays in the order if the queue cannot grow.
        _needed.Enqueue(_order.Oldest!);
        StoredRun run = _order.TakeOldest();
        _neededShare += ShareOf(run.BytesOf(run.Sequence, 1));
    }

    private StoredRun TakeNeeded()
    {
        StoredRun needed = _needed.Dequeue();
        _neededShare -= ShareOf(needed.BytesOf(needed.Sequence, 1));
        return needed;
    }

    private void RemoveFirst(StoredRun run, int count)
    {
        run.Origin.Remove(run, count);
        Count -= count;
        int bytes = run.BytesOf(run.Sequence, count);
        Bytes -= bytes;
        run.RemoveFirst(count);
        Charge(run.Count == 0 ? -bytes - RetentionBudget.EntryBytes : -bytes);
    }

    private void Charge(int bytes)
    {
        if (budget is not null)
        {
            Footprint += bytes;
            budget.OnResized(this, bytes);
        }
    }

    private void Remove(StoredRun run, bool isInUse = false)
    {
        RemoveFirst(run, run.Count);
        if (run.Block is { } block)
        {
            _payloads.Release(block);
        }

        if (!isInUse && _free.Count < FreeLimit)
        {
            run.Clear();
            _free.Push(run);
        }
    }
}
