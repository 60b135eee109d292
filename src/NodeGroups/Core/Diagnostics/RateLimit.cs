namespace NodeGroups.Transport;

/// <summary>Limits how often something happens. Thread-safe.</summary>
/// <param name="timeProvider">The clock.</param>
/// <param name="limit">The number of times in a window.</param>
/// <param name="window">The length of a window.</param>
internal sealed class RateLimit(TimeProvider timeProvider, int limit, TimeSpan window)
{
    private readonly Lock _gate = new();
    private long _windowStart = timeProvider.GetTimestamp();
    private int _count;

    /// <summary>Returns whether it may happen now, and counts it if so.</summary>
    public bool TryAcquire()
    {
        lock (_gate)
        {
            if (timeProvider.GetElapsedTime(_windowStart) >= window)
            {
                _windowStart = timeProvider.GetTimestamp();
                _count = 0;
            }

            if (_count >= limit)
            {
                return false;
            }

            _count++;
            return true;
        }
    }
}
