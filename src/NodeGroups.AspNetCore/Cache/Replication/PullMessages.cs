using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Requests the changes that the asker lacks, and confirms those that it has.</summary>
/// <param name="Cursor">The position in the answerer's log up to which the asker needs nothing.</param>
/// <param name="Offset">The bytes that the asker has of the value at the next position.</param>
/// <param name="IsInStep">Whether the asker has just had a complete answer. If not, both sides name all writers, and
/// the answer comes at once.</param>
/// <param name="IsLeaving">Whether the asker is stopping.</param>
/// <param name="Known">How far the asker has the changes of writers.</param>
internal sealed record Pull(long Cursor, int Offset, bool IsInStep, bool IsLeaving, IReadOnlyList<WriterProgress> Known)
{
    /// <summary>Gets whether the asker agrees to serve without a lease. Instances of 0.1.1752 cannot.</summary>
    public bool NeedsNoLease { get; init; }

    /// <summary>Gets the place in a <see cref="FirstCopy"/> if the asker wants one. Instances up to 0.1.2109 ignore it.</summary>
    public CopyPlace? Place { get; init; }

    public bool HasLeaseOf(NodeId writer) => Known.Any(progress => progress.HasLease && progress.Writer == writer);
}

/// <summary>How far an instance has a writer's changes.</summary>
/// <param name="Writer">The writer.</param>
/// <param name="Number">The number up to which the instance has them.</param>
/// <param name="HasLease">In a pull, whether the asker will get the next ones from the writer itself.</param>
internal readonly record struct WriterProgress(NodeId Writer, long Number, bool HasLease = false);

/// <summary>The answer to a pull.</summary>
/// <param name="Parts">The changes.</param>
/// <param name="Cursor">The cursor for the next pull.</param>
/// <param name="IsComplete">Whether the page reaches the end of the log.</param>
internal sealed record Page(IReadOnlyList<EntryPart> Parts, long Cursor, bool IsComplete)
{
    /// <summary>Gets whether the asker now has all writes that have returned, and the later ones wait for it.</summary>
    public bool IsLease { get; init; } = IsComplete;

    /// <summary>Gets whether the answerer knows that it may lack changes of the asker.</summary>
    public bool IsBehind { get; init; }

    /// <summary>Gets whether the answerer has had its first copy.</summary>
    public bool HasStarted { get; init; }

    /// <summary>Gets whether the answerer finds the asker slow. Instances of 0.1.1752 never do.</summary>
    public bool FindsAskerSlow { get; init; }

    /// <summary>Gets how far the asker has the changes of writers once it has this page.</summary>
    public IReadOnlyList<WriterProgress> Known { get; init; } = [];

    /// <summary>Gets the instances with which the answerer is in contact.</summary>
    public IReadOnlyList<Peer> Peers { get; init; } = [];

    /// <summary>Gets the age of the youngest change that the answerer has evicted and the asker may have missed; null for
    /// none. Instances of 0.1.1752 count every evicted change.</summary>
    public TimeSpan? EvictedAge { get; init; }

    /// <summary>Gets the answerer's limit; 0 if the page lacks this and the following, as those of 0.1.1752 do.</summary>
    public long BytesLimit { get; init; }

    /// <summary>Gets the time since an instance has vanished in silence; null if none has.</summary>
    public TimeSpan? AbsenceAge { get; init; }

    /// <summary>Gets the evicted changes by writer. If there are none, <see cref="EvictedAge"/> alone counts.</summary>
    public IReadOnlyList<EvictedPart> Evicted { get; init; } = [];

    /// <summary>Gets whether the page is incomplete, and the rest comes slowly.</summary>
    public bool IsLinkThin { get; init; }

    /// <summary>Gets the <see cref="Pull.Place"/> for the next pull of a first copy.</summary>
    public CopyPlace? Place { get; init; }

    /// <summary>Gets whether callers could wait for minutes for the rest, so that the page is as good as none.</summary>
    public bool IsTrickle => IsLinkThin && !IsLease;

    /// <summary>Returns what the answerer has evicted.</summary>
    /// <param name="sentAt">When the pull was sent. Counted from its arrival, a late answer would evict younger entries
    /// than the answerer has.</param>
    public IEnumerable<EvictedChanges> ListEvicted(TimeSpan sentAt) => Evicted.Count == 0 && EvictedAge is { } age
        ? Known.Select(one => new EvictedChanges(one.Writer, one.Number, new EvictionHorizon(sentAt - age, Stamp: 0)))
        : Evicted.Select(one => new EvictedChanges(one.Writer, one.Number, new EvictionHorizon(sentAt - one.Age, one.Stamp)));
}

/// <summary><see cref="EvictedChanges"/> on the wire.</summary>
internal readonly record struct EvictedPart(NodeId Writer, long Number, TimeSpan Age, long Stamp)
{
    public static EvictedPart Of(EvictedChanges changes, TimeSpan now) =>
        new(changes.Writer, changes.Number, now - changes.Horizon.ChangedAt, changes.Horizon.Stamp);
}

/// <summary>A <see cref="CacheEntry"/> on the wire, or a part of one that is larger than a page. A mark has no
/// length.</summary>
internal readonly record struct EntryPart(
    string Key,
    EntryVersion Version,
    NodeId Writer,
    long Number,
    TimeSpan Age,
    int? Length,
    int Offset,
    ReadOnlyMemory<byte> Bytes)
{
    private const int NumberBytes = 96;

    /// <summary>Gets at least the size on the wire.</summary>
    public int Size => NumberBytes + (Key.Length * sizeof(char)) + Bytes.Length;

    public static EntryPart Of(CacheEntry entry, int offset, TimeSpan now) => new(
        entry.Key, entry.Version, entry.Writer, entry.Number, now - entry.ChangedAt, entry.Value?.Length, offset,
        entry.Value.AsMemory(offset));

    public CacheEntry ToEntry(TimeSpan now) => new()
    {
        Key = Key,
        Value = Length is { } length ? new byte[length] : null,
        Version = Version,
        Writer = Writer,
        Number = Number,
        ChangedAt = now - Age,
    };
}
