namespace NodeGroups.Transport;

/// <summary>Decides which of many similar failures deserve a log line: the first, then one each time the problem has
/// lasted twice as long, and at least one per hour. The owner's lock guards it.</summary>
internal sealed class FailurePace
{
    private const long ShortestMilliseconds = 3000;
    private const long LongestMilliseconds = 3_600_000;
    private long? _since;
    private long _next;
    private long _suppressed;

    /// <summary>Takes the line that is due.</summary>
    /// <param name="now">The time in milliseconds.</param>
    /// <param name="suppressed">The number of failures since the last line.</param>
    /// <returns>False if none is due.</returns>
    public bool TryTake(long now, out long suppressed)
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
