namespace NodeGroups.Caching;

/// <summary>
/// Adapts the size of the distributed cache's replication responses (pages) to one peer's bandwidth, so that each
/// arrives well before its request times out.
/// </summary>
/// <remarks>
/// On a low-bandwidth link, full pages would time out and be resent forever, which looks like a partition. But smaller
/// pages do not help a distant or slow peer. So a slow page is followed by a tiny probe page, and only the difference
/// counts: if they take 600 ms and 100 ms, the transfer took 500 ms.
/// </remarks>
/// <param name="maxBytes">The largest size of a page, which a fast link reaches.</param>
internal sealed class PageSizeController(int maxBytes)
{
    private const int ProbeBytes = 1 << 10;
    private const int MinBytes = 2 << 10;
    private const int Growth = 8;

    /// <summary>The time that a page should add to the round trip.</summary>
    private static readonly TimeSpan s_target = CacheLimits.TickInterval;

    private int _bytes = 2 * MinBytes;
    private (int Bytes, TimeSpan At)? _sent;

    /// <summary>The last slow page, until the probe page has shown the cause.</summary>
    private (int Bytes, TimeSpan Taken)? _slow;
    private TimeSpan _roundTrip;

    /// <summary>Gets whether the link would take longer than a lease for a whole page.</summary>
    public bool IsLowBandwidth { get; private set; }

    /// <summary>Returns the capacity of a page. The first key is extra, because it alone can exceed a small
    /// page.</summary>
    public int GetCapacity(string firstKey) => Math.Min(maxBytes, (_slow is null ? _bytes : ProbeBytes) + (firstKey.Length * sizeof(char)));

    public void OnSent(Page page, TimeSpan now) => _sent = (page.Parts.Sum(static part => part.Size), now);

    /// <summary>Records the next pull, which shows whether the last page has arrived in time.</summary>
    public void OnPull(bool hasArrived, TimeSpan now)
    {
        if (_sent is not var (bytes, at))
        {
            return;
        }

        _sent = null;
        TimeSpan taken = now - at;
        if (!hasArrived)
        {
            Resize(bytes, added: CacheLimits.LeaseDuration);
        }
        else if (_slow is { } slow)
        {
            _roundTrip = taken;
            _slow = null;
            Resize(slow.Bytes, slow.Taken - taken);
        }
        else if (bytes <= ProbeBytes)
        {
            _roundTrip = taken;
        }
        else if (taken - _roundTrip > s_target / 2)
        {
            _slow = (bytes, taken);
        }
        else
        {
            Resize(bytes, taken - _roundTrip);
        }
    }

    private void Resize(int bytes, TimeSpan added)
    {
        double fitting = added * Growth <= s_target ? Growth * bytes : bytes * (s_target / added);
        if (bytes > ProbeBytes && (fitting > _bytes || added > s_target))
        {
            _bytes = (int)Math.Max(MinBytes, Math.Min(fitting, maxBytes));
            IsLowBandwidth = added * Growth > s_target && fitting * (CacheLimits.LeaseDuration / s_target) < maxBytes;
        }
    }
}
