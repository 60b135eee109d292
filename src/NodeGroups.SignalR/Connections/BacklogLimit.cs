namespace NodeGroups.SignalR;

/// <summary>Decides when a SignalR client is so far behind that its connection is closed. Not thread-safe.</summary>
/// <remarks>
/// The size of the backlog alone is misleading: after a pause of this server, all other servers send their queues at
/// once, far faster than a healthy client reads. So a backlog may exceed 8 MiB while the client reads at least 2 MiB
/// every 10 seconds. The hard limit is 32 MiB, plus 8 MiB for each other server.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="heapBytes">The heap limit. A backlog may use at most a quarter of it.</param>
internal sealed class BacklogLimit(TimeProvider time, long heapBytes = long.MaxValue)
{
    /// <summary>
    /// The backlog that any client may have. A server also queues this much for an unresponsive server.
    /// </summary>
    public const long AllowedBytes = 8 << 20;

    private const long BurstBytes = 32 << 20;

    /// <summary>The least that a client with a larger backlog must read in each period.</summary>
    private const long PeriodBytes = 2 << 20;

    /// <summary>The period is long, because a socket accepts data in steps of megabytes.</summary>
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
        backlogBytes > Math.Min(BurstBytes + (otherServers * AllowedBytes), heapBytes / 4) || time.GetElapsedTime(_periodStart) >= s_period;
}
