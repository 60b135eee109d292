namespace NodeGroups.Routing;

/// <summary>Limits the memory that the streams of an instance may fill with heads and received data.
/// Thread-safe.</summary>
/// <remarks>Every stream reserves a small window. Only half of the memory is lent for larger windows, so that stalled
/// downloads slow other streams down, but do not keep them out.</remarks>
internal sealed class StreamBudget(long limit)
{
    private long _used;

    public long Limit => limit;

    public long Used => Volatile.Read(ref _used);

    /// <summary>Gets whether streams should give back what they have borrowed.</summary>
    public bool IsScarce => Used > limit / 4 * 3;

    public bool TryReserve(int bytes) => TryAdd(bytes, limit);

    public bool TryBorrow(int bytes) => TryAdd(bytes, limit / 2);

    public void Release(int bytes) => Interlocked.Add(ref _used, -bytes);

    private bool TryAdd(int bytes, long ceiling)
    {
        long used = Used;
        while (used + bytes <= ceiling)
        {
            long seen = Interlocked.CompareExchange(ref _used, used + bytes, used);
            if (seen == used)
            {
                return true;
            }

            used = seen;
        }

        return false;
    }
}
