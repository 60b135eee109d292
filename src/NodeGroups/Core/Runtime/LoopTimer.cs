using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The single timer of a node's loop. It wakes the loop at the state machine's next deadline.</summary>
internal sealed class LoopTimer : IDisposable
{
    /// <summary>The timer is postponed only if it would otherwise fire at least this much too early.</summary>
    private static readonly TimeSpan s_minPostponeDuration = TimeSpan.FromMilliseconds(100);

    private readonly ITimer _timer;
    private readonly Func<MonotonicTime> _now;
    private readonly Action _requestBatch;
    private MonotonicTime _armed = MonotonicTime.Never;
    private MonotonicTime _due = MonotonicTime.Never;
    private bool _isPostponed;
    private int _isRequested;

    public LoopTimer(TimeProvider time, Func<MonotonicTime> now, Action requestBatch)
    {
        _now = now;
        _requestBatch = requestBatch;
        _timer = time.CreateTimer(
            static timer => ((LoopTimer)timer!).Elapse(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Returns how overdue the timer's batch is. Only the node's loop may call it.</summary>
    public TimeSpan LatenessAt(MonotonicTime now) => now > _due ? now - _due : TimeSpan.Zero;

    /// <summary>Records that the requested batch has started. Only the node's loop may call it.</summary>
    public void OnBatch()
    {
        Volatile.Write(ref _isRequested, 0);
        _armed = MonotonicTime.Never;
        _isPostponed = false;
    }

    /// <summary>Sets the timer. Only the node's loop may call it.</summary>
    /// <remarks>The deadline often moves later, as when a probe is acknowledged. The timer is postponed only once,
    /// because one harmless early wake-up costs less than many timer changes.</remarks>
    /// <param name="next">The machine's next deadline.</param>
    public void Arm(MonotonicTime next)
    {
        if (_armed.IsNever)
        {
            _due = MonotonicTime.Never;
        }

        bool isLater = !_armed.IsNever && next >= _armed;
        if (next.IsNever || (isLater && (_isPostponed || next - _armed < s_minPostponeDuration)))
        {
            return;
        }

        _isPostponed |= isLater;
        _armed = next;
        MonotonicTime now = _now();
        _due = MonotonicTime.Max(next, now);
        double milliseconds = Math.Ceiling((_due - now).TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(Math.Min(milliseconds, 86_400_000)), Timeout.InfiniteTimeSpan);
    }

    public void Dispose() => _timer.Dispose();

    private void Elapse()
    {
        if (Interlocked.Exchange(ref _isRequested, 1) != 0)
        {
            return;
        }

        try
        {
            _requestBatch();
        }
        catch (Exception)
        {
            // The node's clock repeats a timer that has thrown, and that attempt must request the batch.
            Volatile.Write(ref _isRequested, 0);
            throw;
        }
    }
}
