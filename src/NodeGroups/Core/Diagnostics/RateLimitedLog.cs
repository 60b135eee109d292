using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>
/// Limits the log entries that remote input or failing code can cause, and reports how many were suppressed.
/// Thread-safe.
/// </summary>
/// <param name="timeProvider">The clock.</param>
/// <param name="report">
/// Receives the number of suppressed entries: before the next entry, when no more entries follow, or when the node
/// stops.
/// </param>
/// <param name="limit">The number of entries per window.</param>
/// <param name="window">The length of a window; a second if null.</param>
internal sealed class RateLimitedLog(
    TimeProvider timeProvider, Action<long> report, int limit = 10, TimeSpan? window = null)
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);
    private readonly TimeSpan _window = window ?? s_second;
    private readonly RateLimit _entries = new(timeProvider, limit, window ?? s_second);
    private readonly Lock _gate = new();
    private long _suppressed;
    private ITimer? _flushTimer;

    /// <summary>Returns whether an entry may be written now.</summary>
    public bool TryAcquire()
    {
        if (_entries.TryAcquire())
        {
            ReportSuppressed();
            return true;
        }

        CountSuppressed();
        return false;
    }

    /// <summary>Counts an entry that the caller has suppressed by a rule of its own.</summary>
    public void CountSuppressed()
    {
        lock (_gate)
        {
            Interlocked.Increment(ref _suppressed);
            if (_flushTimer is null)
            {
                _flushTimer = timeProvider.CreateTimer(
                    static state => ((RateLimitedLog)state!).Flush(), this, _window * 2, Timeout.InfiniteTimeSpan);
                (timeProvider as IHasPendingCounts)?.PendingCounts.Add(this);
            }
        }
    }

    /// <summary>Reports the number of entries suppressed so far.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            (timeProvider as IHasPendingCounts)?.PendingCounts.Remove(this);
            _flushTimer?.Dispose();
            _flushTimer = null;
        }

        ReportSuppressed();
    }

    private void ReportSuppressed()
    {
        long suppressed = Interlocked.Exchange(ref _suppressed, 0);
        try
        {
            if (suppressed > 0)
            {
                report(suppressed);
            }
        }
        catch (Exception)
        {
            // A logger threw. This may run on a timer, where it would end the process.
        }
    }
}
