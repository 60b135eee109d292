namespace NodeGroups.Transport;

/// <summary>Throttles the log entries of a repeated failure with exponential backoff. The owner's lock guards
/// it.</summary>
/// <remarks>The first failure is logged. Further entries are due 3, 6, 12, 24 seconds and so on after the first, but at
/// most an hour apart.</remarks>
internal sealed class FailureLogThrottle
{
    private const long ShortestMilliseconds = 3000;
    private const long LongestMilliseconds = 3_600_000;
    private long? _since;
    private long _next;
    private long _suppressed;

    /// <summary>Records a failure, and returns whether to log it.</summary>
    /// <param name="now">The time in milliseconds.</param>
    /// <param name="suppressed">The number of failures since the last log entry.</param>
    public bool ShouldLog(long now, out long suppressed)
    {
        suppressed = _suppressed;
        if (_since is not null && now < _next)
        {
            _suppressed++;
            return false;
        }

        _suppressed = 0;
        _since ??= now;
        _next = now + Math.Clamp(now - _since.Value, ShortestMilliseconds, LongestMilliseconds);
        return true;
    }

    /// <summary>Records that the problem is solved.</summary>
    public void End() => _since = null;
}
