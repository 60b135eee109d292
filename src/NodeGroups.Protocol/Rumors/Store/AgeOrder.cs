namespace NodeGroups.Gossip;

/// <summary>Orders the retained rumors of a group by their time of publication, so that the store can evict the oldest
/// first.</summary>
/// <remarks>Nearly all runs (batches of consecutive rumors) are new when they arrive, and are appended to a linked
/// list. Runs that arrive old go into a heap.</remarks>
internal sealed class AgeOrder
{
    private readonly PriorityQueue<StoredRun, long> _old = new();
    private StoredRun? _first;
    private StoredRun? _last;

    /// <summary>Gets the oldest run; null if there is none.</summary>
    public StoredRun? Oldest =>
        _old.TryPeek(out StoredRun? old, out long born) && !(_first?.PublishedTicks < born) ? old : _first;

    /// <summary>Gets all runs, in no order.</summary>
    public IEnumerable<StoredRun> All
    {
        get
        {
            for (StoredRun? run = _first; run is not null; run = run.Next)
            {
                yield return run;
            }

            foreach ((StoredRun run, _) in _old.UnorderedItems)
            {
                yield return run;
            }
        }
    }

    /// <summary>Allocates space for an old run, so that <see cref="Add"/> cannot fail.</summary>
    public void ReserveOld() => _old.EnsureCapacity(_old.Count + 1);

    /// <summary>Adds a run that has just arrived.</summary>
    public void Add(StoredRun run, bool isOld)
    {
        if (isOld)
        {
            _old.Enqueue(run, run.PublishedTicks);
            return;
        }

        _first ??= run;
        _last?.Next = run;
        _last = run;
    }

    /// <summary>Removes the oldest run; there must be one.</summary>
    public StoredRun TakeOldest()
    {
        StoredRun oldest = Oldest!;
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
}
