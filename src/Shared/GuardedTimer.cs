namespace NodeGroups.Runtime;

/// <summary>A timer that catches and logs the exceptions of its callback, which would otherwise end the process.
/// Thread-safe.</summary>
/// <remarks>After an exception, a one-shot timer fires again after a pause, because its callback may have failed before
/// it set the next due time. The SignalR package also compiles this file.</remarks>
internal sealed class GuardedTimer : ITimer
{
    private readonly LoopGuard _guard;
    private readonly TimerCallback _callback;
    private readonly object? _state;
    private readonly ITimer _inner;
    private volatile bool _repeats;

    public GuardedTimer(
        TimeProvider time, LoopGuard guard, TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _guard = guard;
        _callback = callback;
        _state = state;
        _repeats = period > TimeSpan.Zero;
        _inner = time.CreateTimer(static timer => ((GuardedTimer)timer!).Elapse(), this, dueTime, period);
    }

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        _repeats = period > TimeSpan.Zero;
        return _inner.Change(dueTime, period);
    }

    public void Dispose() => _inner.Dispose();

    public ValueTask DisposeAsync() => _inner.DisposeAsync();

    private void Elapse()
    {
        try
        {
            _callback(_state);
        }
        catch (Exception exception)
        {
            TimeSpan pause = _guard.OnFailed("running a timer", exception);
            if (!_repeats)
            {
                Repeat(pause);
            }
        }
    }

    private void Repeat(TimeSpan pause)
    {
        try
        {
            _inner.Change(pause, Timeout.InfiniteTimeSpan);
        }
        catch (Exception exception)
        {
            _guard.Report("rescheduling a timer", exception);
        }
    }
}
