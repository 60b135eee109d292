namespace NodeGroups.Routing;

/// <summary>Limits the memory that the streams of an instance may fill with heads and received data.
/// Thread-safe.</summary>
/// <remarks>Every stream reserves a small window. Only half of the memory is lent for larger windows, so that stalled
/// downloads slow other streams down, but do not keep them out.</remarks>
internal sealed class StreamBudget(long limit)
{
    /// <summary>A client that stalls keeps its wide window, and one such window already fills a link.</summary>
    private const int WideWindows = 4;

    private long _used;
    private int _wideWindows;

    public long Limit => limit;

    public long Used => Volatile.Read(ref _used);

    /// <summary>Gets whether streams should give back what they have borrowed.</summary>
    public bool IsScarce => Used > limit / 4 * 3;

    /// <summary>Gets whether a head may take more than it needs, without keeping later streams out.</summary>
    public bool HasSpare => Used < limit / 4;

    public bool TryReserve(int bytes) => TryAdd(bytes, limit);

    /// <param name="bytes">The further memory.</param>
    /// <param name="widens">Whether the window becomes one of the few wide ones.</param>
    public bool TryBorrow(int bytes, bool widens)
    {
        bool isAllowed = !widens || Interlocked.Increment(ref _wideWindows) <= WideWindows;
        bool isBorrowed = isAllowed && TryAdd(bytes, limit / 2);
        if (!isBorrowed)
        {
            Release(0, narrows: widens);
        }

        return isBorrowed;
    }

    /// <param name="bytes">The memory.</param>
    /// <param name="narrows">Whether the window is no longer a wide one.</param>
    public void Release(int bytes, bool narrows = false)
    {
        Interlocked.Add(ref _used, -bytes);
        if (narrows)
        {
            Interlocked.Decrement(ref _wideWindows);
        }
    }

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
