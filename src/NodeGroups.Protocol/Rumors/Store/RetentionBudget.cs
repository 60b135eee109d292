using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits the memory that the retained rumors of all groups take together, on a node with a small
/// heap.</summary>
/// <remarks>Beyond the limit, the group that retains the most evicts its oldest rumors, so that a busy group does not
/// displace a quiet one. The budget does not evict this node's own rumors while the node awaits their acknowledgements.
/// Instead, the publisher waits before they fill the budget.</remarks>
internal sealed class RetentionBudget(long limit, IEffects effects)
{
    /// <summary>What a <see cref="StoredRun"/> and its slot take besides the payloads.</summary>
    public const int EntryBytes = 160;

    /// <summary>The stores that are not empty.</summary>
    private readonly List<RumorStore> _stores = [];
    private long _used;

    /// <summary>The size of the store that was pruned last.</summary>
    private long _largest = long.MaxValue;

    public long Limit => limit;

    public HeaderBudget Headers { get; } = new(limit / 2);

    public bool IsHalfUsed => _used >= limit / 2;

    /// <summary>Gets or sets the memory of this node's rumors whose requested acknowledgements are
    /// outstanding.</summary>
    public long UnackedBytes { get; set; }

    /// <summary>Gets a value indicating whether this node's unacknowledged rumors have used up their share. The rest is
    /// for other origins.</summary>
    public bool IsOwnShareFull => UnackedBytes >= limit * 2 / 3;

    /// <summary>Gets the memory of the largest step. A group can exceed the own share by one step.</summary>
    public long StepBytes => limit / 128;

    /// <summary>Gets or sets the memory of the rumors that wait for in-order delivery. It does not count toward the
    /// limit.</summary>
    public long Waiting { get; set; }

    private long HoldBytes => limit * 3 / 4;

    /// <summary>Returns whether a group must abandon a gap, given the memory of its waiting rumors. That loses rumors,
    /// so the threshold covers what three such publishers leave unacknowledged, and spares groups with little
    /// waiting.</summary>
    public bool IsTooMuchWaiting(long bytes) => Waiting > 2 * limit && bytes * _stores.Count > limit;

    /// <summary>Returns whether an origin must pause in a group until its gaps are repaired, given the memory of the
    /// group's waiting rumors. This prevents <see cref="IsTooMuchWaiting"/> if the origin has a larger heap.</summary>
    /// <remarks>The threshold is above what an origin with the same heap leaves unacknowledged, and leaves space for
    /// the rumors that are already queued. It applies to each origin separately, because several origins with the same
    /// heap fit, and a hold would only stall them. It spares groups with little waiting.</remarks>
    public bool NeedsHold(NodeId origin, long bytes) =>
        bytes > StepBytes && Waiting > HoldBytes && SumWaitingOf(origin) > HoldBytes;

    /// <summary>Returns whether further rumors are likely to cause evictions from a store.</summary>
    public bool IsPruning(RumorStore store) => _used + StepBytes > limit && store.Footprint > _largest / 2;

    /// <summary>Records that the <see cref="RumorStore.Footprint"/> of a store has changed.</summary>
    public void OnResized(RumorStore store, long change)
    {
        _used += change;
        if (store.Footprint == 0)
        {
            _stores.Remove(store);
        }
        else if (store.Footprint == change)
        {
            _stores.Add(store);
        }
    }

    /// <summary>Removes what is beyond the limit.</summary>
    public void Prune()
    {
        while (_used > limit && FindLargest() is { } store)
        {
            _largest = store.Footprint;
            store.Prune();
            effects.WarnOfSmallHeap();
        }
    }

    private long SumWaitingOf(NodeId origin)
    {
        long sum = 0;
        foreach (RumorStore store in _stores)
        {
            sum += store.FindOrigin(origin)?.Order?.Footprint ?? 0;
        }

        return sum;
    }

    private RumorStore? FindLargest()
    {
        RumorStore? largest = null;
        foreach (RumorStore store in _stores)
        {
            if (store.Footprint > (largest?.Footprint ?? 0) && store.CanPrune)
            {
                largest = store;
            }
        }

        return largest;
    }
}
