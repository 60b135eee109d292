using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>What a copy has had and evicted of each writer's changes. Both are version vectors, so two instances can tell
/// exactly whether one has missed what the other has evicted.</summary>
internal sealed class WriterTable
{
    private readonly Dictionary<NodeId, Writer> _writers = [];

    public int Count => _writers.Count;

    /// <summary>Gets the numbers of <see cref="KnownOf"/>.</summary>
    public IEnumerable<(NodeId Writer, long Number)> Known =>
        _writers.Where(static one => one.Value.Known > 0).Select(static one => (one.Key, one.Value.Known));

    public bool Contains(NodeId writer) => _writers.ContainsKey(writer);

    /// <summary>Returns the number up to which the copy has had each change of a writer, or one that beats it.</summary>
    public long KnownOf(NodeId writer) => _writers.GetValueOrDefault(writer)?.Known ?? 0;

    /// <summary>Returns the evicted changes of a writer, unless even their marks would be gone by now.</summary>
    public EvictedChanges? FindEvicted(NodeId writer, TimeSpan now) =>
        _writers.GetValueOrDefault(writer)?.Evicted is { } evicted && IsRemembered(evicted, now) ? evicted : null;

    /// <summary>Like <see cref="FindEvicted"/>, for all writers.</summary>
    public IEnumerable<EvictedChanges> ListEvicted(TimeSpan now)
    {
        foreach (Writer writer in _writers.Values)
        {
            if (writer.Evicted is { } evicted && IsRemembered(evicted, now))
            {
                yield return evicted;
            }
        }
    }

    /// <summary>Records that the copy has all changes of a writer up to a number.</summary>
    public void Learn(NodeId writer, long number)
    {
        if (number > KnownOf(writer))
        {
            Get(writer).Known = number;
        }
    }

    /// <summary>Records the time of a writer's change. Others may evict it, and the copy must then still know that it has
    /// had it.</summary>
    public void OnChange(NodeId writer, TimeSpan changedAt)
    {
        Writer known = Get(writer);
        known.ChangedAt = TimeSpan.Max(known.ChangedAt, changedAt);
    }

    /// <summary>Counts an entry that was added or dropped, after <see cref="OnChange"/>.</summary>
    public void CountEntry(NodeId writer, int sign) => _writers[writer].Entries += sign;

    public void OnEvicted(EvictedChanges changes)
    {
        OnChange(changes.Writer, changes.Horizon.ChangedAt);
        Writer writer = _writers[changes.Writer];
        writer.Evicted = new EvictedChanges(
            changes.Writer, Math.Max(changes.Number, writer.Evicted?.Number ?? 0), changes.Horizon.Join(writer.Evicted?.Horizon));
    }

    /// <summary>Forgets the departed writers of which no entry is left here, and no eviction remembered anywhere.</summary>
    public void Tidy(IReadOnlySet<NodeId> present, TimeSpan now)
    {
        // The ages of a change differ a little between instances.
        TimeSpan forgotten = now - CacheLimits.Memory - CacheLimits.Lease;
        foreach ((NodeId id, Writer writer) in _writers)
        {
            if (writer.Entries == 0 && writer.ChangedAt <= forgotten && !present.Contains(id))
            {
                _writers.Remove(id);
            }
        }
    }

    private static bool IsRemembered(EvictedChanges evicted, TimeSpan now) => now - evicted.Horizon.ChangedAt < CacheLimits.Memory;

    private Writer Get(NodeId id)
    {
        if (!_writers.TryGetValue(id, out Writer? writer))
        {
            _writers.Add(id, writer = new Writer());
        }

        return writer;
    }

    private sealed class Writer
    {
        public long Known { get; set; }

        public int Entries { get; set; }

        public TimeSpan ChangedAt { get; set; } = TimeSpan.MinValue;

        public EvictedChanges? Evicted { get; set; }
    }
}
