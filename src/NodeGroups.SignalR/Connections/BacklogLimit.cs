namespace NodeGroups.SignalR;

/// <summary>Decides when one client is too far behind. Not thread-safe.</summary>
/// <remarks>Size alone cannot tell: after a pause of this server, every other releases its queue at once, far faster
/// than a healthy client reads. So a large backlog is kept while its client reads at a good rate.</remarks>
/// <param name="time">The clock.</param>
/// <param name="heapBytes">The most that the heap can take, of which a backlog gets at most a quarter.</param>
internal sealed class BacklogLimit(TimeProvider time, long heapBytes = long.MaxValue)
{
    /// <summary>The backlog that any client may have. It is also what a server queues for a silent one.</summary>
    public const long FreeBytes = 8 << 20;

    private const long BurstBytes = 32 << 20;

    /// <summary>The least that a client with a larger backlog must read in each period.</summary>
    private const long PeriodBytes = 2 << 20;

    /// <summary>Long, because a socket accepts data in steps of megabytes.</summary>
    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(10);

    private long _periodStart = time.GetTimestamp();
    private long _writtenInPeriod;

    public void OnWritten(int bytes)
    {
        _writtenInPeriod += bytes;
        if (_writtenInPeriod >= PeriodBytes)
        {
            _periodStart = time.GetTimestamp();
            _writtenInPeriod = 0;
        }
    }

    public bool IsExceeded(long backlogBytes, int otherServers) =>
        backlogBytes > Math.Min(BurstBytes + (otherServers * FreeBytes), heapBytes / 4) || time.GetElapsedTime(_periodStart) >= s_period;
}
