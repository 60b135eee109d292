using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Two version vectors of a copy of the distributed cache: the changes that it has seen from each writing
/// instance, and those that it has evicted. They show whether one instance missed what another evicted.</summary>
internal sealed class WriterTable
{
    private readonly Dictionary<NodeId, Writer> _writers = [];

    public int Count => _writers.Count;

    /// <summary>Gets the numbers of <see cref="KnownOf"/>.</summary>
    public IEnumerable<(NodeId Writer, long Number)> Known =>
        _writers.Where(static one => one.Value.Known > 0).Select(static one => (one.Key, one.Value.Known));

    public bool Contains(NodeId writer) => _writers.ContainsKey(writer);

    /// <summary>Returns the number up to which the copy has seen each change of a writer, or a change that supersedes
    /// it.</summary>
    public long KnownOf(NodeId writer) => _writers.GetValueOrDefault(writer)?.Known ?? 0;

    /// <summary>Returns the evicted changes of a writer, unless even their tombstones would have been pruned.</summary>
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

    /// <summary>Records the time of a writer's change. If others evict the change, this copy must still know that it
    /// saw it.</summary>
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

    /// <summary>Forgets departed writers that have no entry here, and whose evictions no instance remembers.</summary>
    public void Prune(IReadOnlySet<NodeId> present, TimeSpan now)
    {
        // The ages of a change differ a little between instances.
        TimeSpan forgotten = now - CacheLimits.TombstoneRetention - CacheLimits.LeaseDuration;
        foreach ((NodeId id, Writer writer) in _writers)
        {
            if (writer.Entries == 0 && writer.ChangedAt <= forgotten && !present.Contains(id))
            {
                _writers.Remove(id);
            }
        }
    }

    private static bool IsRemembered(EvictedChanges evicted, TimeSpan now) => now - evicted.Horizon.ChangedAt < CacheLimits.TombstoneRetention;

    private Writer Get(NodeId id)
    {
        if (!_writers.TryGetValue(id, out Writer? writer))
        {
            _writers.Add(id, writer = new Writer());
        }

        return writer;
    }

    /// <summary>What a copy of the cache has seen and evicted of one instance's changes.</summary>
    private sealed class Writer
    {
        public long Known { get; set; }

        public int Entries { get; set; }

        public TimeSpan ChangedAt { get; set; } = TimeSpan.MinValue;

        public EvictedChanges? Evicted { get; set; }
    }
}
