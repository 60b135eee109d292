using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Counts the rumors of one group that wait for in-order delivery, and tells when there are too
/// many.</summary>
/// <remarks>The limits are those of the retention. If more waits behind a gap, the other members have evicted the
/// missing rumors, too.</remarks>
internal sealed class WaitingRumors(GossipSettings settings, GossipNode node)
{
    private readonly RetentionBudget? _budget = node.Retention;
    private long _largeBytes;
    private long _footprint;

    public int Count { get; private set; }

    /// <summary>Gets the size of the small payloads and descriptions.</summary>
    public long Bytes { get; private set; }

    public bool IsOverLimit => Count > settings.RetainedRumorsLimit
        || (Count > 1 && Bytes > settings.RetainedBytesLimit) || _largeBytes > settings.Large.BytesLimit
        || _budget?.IsTooMuchWaiting(_footprint) == true;

    /// <summary>Returns whether the waiting rumors of an origin are about to fill the share of a small heap.</summary>
    public bool NeedsHold(NodeId origin) => _budget?.NeedsHold(origin, _footprint) == true;

    public void Add(int count, int bytes)
    {
        Count += count;
        Bytes += bytes;
        Charge(bytes + (count * RetentionBudget.EntryBytes));
    }

    /// <summary>Counts a complete large payload.</summary>
    public void AddLarge(int bytes)
    {
        _largeBytes += bytes;
        if (_budget is not null && node.Settings.LargeBudget is not null)
        {
            // A single payload must be able to wait, whatever its size.
            Charge(Math.Clamp(bytes, -_budget.Limit, _budget.Limit));
        }
    }

    private void Charge(long bytes)
    {
        _footprint += bytes;
        _budget?.Waiting += bytes;
    }
}
