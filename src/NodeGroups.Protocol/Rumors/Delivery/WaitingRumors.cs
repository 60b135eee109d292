using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Counts what waits for its turn in one group. It has the limits of the retention: a gap with more behind it
/// has been displaced at the other members, too.</summary>
internal sealed class WaitingRumors(GossipSettings settings)
{
    private long _largeBytes;

    public int Count { get; private set; }

    /// <summary>Gets the size of the small payloads and descriptions.</summary>
    public long Bytes { get; private set; }

    public bool IsOverLimit => Count > settings.RetainedRumorsLimit
        || (Count > 1 && Bytes > settings.RetainedBytesLimit) || _largeBytes > settings.Large.BytesLimit;

    public void Add(int count, int bytes)
    {
        Count += count;
        Bytes += bytes;
    }

    /// <summary>Counts a complete large payload.</summary>
    public void AddLarge(int bytes) => _largeBytes += bytes;
}
