namespace NodeGroups.Transport;

/// <summary>A fixed-window rate limiter. Thread-safe.</summary>
/// <param name="timeProvider">The clock.</param>
/// <param name="limit">The number of permits per window.</param>
/// <param name="window">The length of a window.</param>
internal sealed class RateLimit(TimeProvider timeProvider, int limit, TimeSpan window)
{
    private readonly Lock _gate = new();
    private long _windowStart = timeProvider.GetTimestamp();
    private int _count;

    /// <summary>Takes a permit if the current window has one left.</summary>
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
