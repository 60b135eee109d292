using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The rumors of one group: the names of those that this node has had, and the payloads that it retains for
/// others.</summary>
/// <remarks>
/// Payloads are limited by number, bytes and age, and the oldest is removed first. The age counts from the publication.
/// If it counted from the arrival, each starting node would keep a rumor alive for the next one. Names are kept longer:
/// those of members always, those of other origins until no message has named the origin for
/// <see cref="GossipSettings.OriginMemory"/>.
/// </remarks>
internal sealed class RumorStore(GossipSettings settings, GroupPeers peers, Predicate<NodeId> isClusterMember)
{
    private const int FreeLimit = 256;

    private readonly OriginTable _origins = new(settings, peers.Self, isClusterMember);

    /// <summary>The rumors that were old on arrival. The others form a linked list in the order of their
    /// ages.</summary>
    private readonly PriorityQueue<StoredRumor, long> _old = new();
    private readonly RetainedBytes _payloads = new();
    private readonly double _shareOfRumor = 1.0 / settings.RetainedRumorsLimit;
    private readonly double _shareOfByte = 1.0 / settings.RetainedBytesLimit;

    /// <summary>Objects for the next rumors. Old objects that point to new ones cost the garbage collector much more
    /// than such that are filled again.</summary>
    private readonly Stack<StoredRumor> _free = new();

    /// <summary>Rumors of this node that were not displaced in their turn; see <see cref="NeededAfter"/>.</summary>
    private readonly Queue<StoredRumor> _needed = new();
    private double _neededShare;
    private StoredRumor? _first;
    private StoredRumor? _last;
    private int _latestBytes;

    /// <summary>Gets or sets how many rumors this node has published.</summary>
    public ulong Published { get; set; }

    /// <summary>Gets or sets the number after which members may still need this node's rumors. These are displaced
    /// last, as long as they take at most half of the room.</summary>
    public ulong NeededAfter { get; set; } = ulong.MaxValue;

    /// <summary>Gets when <see cref="Expire"/> has origins to forget.</summary>
    public MonotonicTime NextForgetting { get; private set; } = MonotonicTime.Never;

    /// <summary>Gets the origins in the order of their first rumors.</summary>
    public IReadOnlyList<OriginLog> Origins => _origins.All;

    /// <summary>Gets how many rumors are retained.</summary>
    public int Count { get; private set; }

    /// <summary>Gets how many payload bytes are retained.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets a value indicating whether another rumor like the latest displaces the oldest.</summary>
    public bool IsFull =>
        Count >= settings.RetainedRumorsLimit || (Count > 0 && Bytes + _latestBytes > settings.RetainedBytesLimit);

    /// <summary>Gets a value indicating whether all members have confirmed the oldest rumor.</summary>
    public bool IsOldestConfirmed => Oldest is { } oldest && oldest.Sequence <= oldest.Origin.Confirmed;

    /// <summary>Gets when the oldest retained rumor arrived; zero if there is none.</summary>
    public MonotonicTime OldestArrival => Oldest?.Arrived ?? MonotonicTime.Zero;

    private StoredRumor? Oldest =>
        _old.TryPeek(out StoredRumor? old, out long born) && !(_first?.Born < born) ? old : _first;

    /// <summary>Gets how much has been stored so far, in parts of the limits.</summary>
    public double Stored { get; private set; }

    /// <summary>Gets the part of the limits that a payload takes.</summary>
    public double ShareOf(int bytes) => double.MaxNative(_shareOfRumor, bytes * _shareOfByte);

    /// <summary>Finds an origin.</summary>
    public OriginLog? FindOrigin(NodeId origin) => _origins.Find(origin);

    /// <summary>Finds or adds an origin; null if it is unknown and there is no room.</summary>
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
            // The count of a group that was forgotten continues: what was published before is known.
            log.IsFresh = false;
            log.Window.RaiseFloor(Published);
        }

        return log;
    }

    /// <summary>Returns whether this node has, or had, a rumor.</summary>
    public bool Knows(NodeId origin, ulong sequence) => sequence > 0 && (origin == peers.Self
        ? sequence <= Published
        : FindOrigin(origin)?.Window.Knows(sequence) ?? false);

    /// <summary>Returns whether a rumor can exist and has not been here.</summary>
    public bool IsMissing(NodeId origin, ulong sequence) =>
        sequence is > 0 and <= long.MaxValue && !origin.IsNone && origin != peers.Self && !Knows(origin, sequence);

    /// <summary>Returns whether an origin is a member of which rumors are known to be missing.</summary>
    public bool LacksOfMember(OriginLog log) =>
        Math.Max(log.Window.Top, log.Receipts?.Highest ?? 0) > log.Window.Floor && peers.View.Contains(log.Origin);

    /// <summary>Finds a retained rumor.</summary>
    public StoredRumor? Find(NodeId origin, ulong sequence) => FindOrigin(origin)?.Find(sequence);

    /// <summary>Adds a rumor, and removes the oldest ones beyond a limit, which may include the new one.</summary>
    public StoredRumor Add(RumorMessage message, OriginLog origin, TimeSpan age, MonotonicTime now) =>
        Add(message, message.Sequence, message.Payload.Span, origin, age, now);

    /// <summary>Adds a rumor that is like a message, but for its number and, if that is small, its payload.</summary>
    public StoredRumor Add(
        RumorMessage like,
        ulong sequence,
        ReadOnlySpan<byte> payload,
        OriginLog origin,
        TimeSpan age,
        MonotonicTime now)
    {
        StoredRumor rumor = _free.TryPop(out StoredRumor? free) ? free : new StoredRumor();
        rumor.Set(like, sequence, origin, age, now);

        // A larger payload is worth a copy only in a stream, where it takes the memory of the one that it displaces.
        if (payload.Length <= RetainedBytes.PayloadLimit || IsFull)
        {
            rumor.SetPayload(_payloads.Add(payload, out RetainedBytes.Block block), block);
        }
        else
        {
            rumor.SetPayload(OwnPayload.Of(like.Payload), block: null);
        }

        origin.Add(rumor);
        if (age > TimeSpan.Zero)
        {
            _old.Enqueue(rumor, rumor.Born);
        }
        else
        {
            _first ??= rumor;
            if (_last is not null)
            {
                _last.Next = rumor;
            }

            _last = rumor;
        }

        Count++;
        Bytes += payload.Length;
        Stored += ShareOf(payload.Length);
        _latestBytes = payload.Length;
        while (Count > 1 && (Count > settings.RetainedRumorsLimit || Bytes > settings.RetainedBytesLimit))
        {
            Displace(latest: rumor);
        }

        return rumor;
    }

    /// <summary>Removes the rumors older than the retention, and the origins that have been gone for long.</summary>
    public void Expire(MonotonicTime now)
    {
        while (_needed.TryPeek(out StoredRumor? needed) && needed.AgeAt(now) >= settings.Retention)
        {
            Remove(TakeNeeded());
        }

        while (Oldest is { } oldest && oldest.AgeAt(now) >= settings.Retention)
        {
            Remove(TakeOldest());
        }

        if (NextForgetting <= now)
        {
            ForgetOrigins(now);
        }
    }

    /// <summary>Resets the strategy's state of every rumor.</summary>
    public void ClearStates()
    {
        for (StoredRumor? rumor = _first; rumor is not null; rumor = rumor.Next)
        {
            rumor.State = 0;
        }

        foreach (StoredRumor rumor in _old.UnorderedItems.Select(static old => old.Element).Concat(_needed))
        {
            rumor.State = 0;
        }
    }

    /// <summary>Removes every payload, and keeps the names. What origins publish before their next rumor arrives does
    /// not count as lost.</summary>
    public void Clear()
    {
        while (Count > 0)
        {
            Remove(_needed.Count > 0 ? TakeNeeded() : TakeOldest());
        }

        foreach (OriginLog origin in _origins.All)
        {
            origin.IsFresh = true;
        }
    }

    /// <summary>Forgets origins that have been gone for long.</summary>
    public void ForgetOrigins(MonotonicTime now) => NextForgetting = _origins.Forget(peers.View, now);

    /// <summary>Removes the oldest rumor, or sets it aside if it is needed.</summary>
    private void Displace(StoredRumor latest)
    {
        if (_needed.Count > 0
            && (_needed.Peek().Sequence <= NeededAfter || _neededShare > 0.5 || Count - _needed.Count <= 1))
        {
            Remove(TakeNeeded());
            return;
        }

        StoredRumor oldest = TakeOldest();
        if (oldest.Sequence > NeededAfter && oldest.Origin.Origin == peers.Self)
        {
            _needed.Enqueue(oldest);
            _neededShare += ShareOf(oldest.Payload.Length);
        }
        else
        {
            Remove(oldest, isInUse: oldest == latest);
        }
    }

    private StoredRumor TakeNeeded()
    {
        _neededShare -= ShareOf(_needed.Peek().Payload.Length);
        return _needed.Dequeue();
    }

    private StoredRumor TakeOldest()
    {
        StoredRumor oldest = Oldest!;
        if (oldest == _first)
        {
            _first = oldest.Next;
            _last = _first is null ? null : _last;
        }
        else
        {
            _old.Dequeue();
        }

        return oldest;
    }

    private void Remove(StoredRumor rumor, bool isInUse = false)
    {
        rumor.Origin.Remove(rumor.Sequence);
        Count--;
        Bytes -= rumor.Payload.Length;
        if (rumor.Block is { } block)
        {
            _payloads.Release(block);
        }

        if (!isInUse && _free.Count < FreeLimit)
        {
            rumor.Clear();
            _free.Push(rumor);
        }
    }
}
