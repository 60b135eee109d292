namespace NodeGroups.Testing;

/// <summary>
/// The <see cref="TimeProvider"/> of a test host's process. It adds the host's clock offset and lag, and holds timers
/// back while the process is paused or dead. Thread-safe.
/// </summary>
/// <param name="cluster">The cluster's clock.</param>
/// <param name="offset">Returns how far the host's date and time are ahead of the cluster's.</param>
/// <param name="lag">Returns how late a timer fires.</param>
internal sealed class HostClock(TimeProvider cluster, Func<TimeSpan> offset, Func<TimeSpan> lag) : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<HostTimer> _overdue = [];
    private bool _isFrozen;

    public override TimeZoneInfo LocalTimeZone => cluster.LocalTimeZone;

    public override long TimestampFrequency { get; } = cluster.TimestampFrequency;

    private TimeSpan Lag => lag();

    public override long GetTimestamp() => cluster.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => cluster.GetUtcNow() + offset();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        HostTimer timer = new(this, cluster, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    public void Freeze()
    {
        lock (_lock)
        {
            _isFrozen = true;
        }
    }

    /// <summary>Lets the timers run again. Those that are overdue fire at once, in their order.</summary>
    public void Thaw()
    {
        lock (_lock)
        {
            _isFrozen = false;
            _overdue.ForEach(static timer => timer.Resume());
            _overdue.Clear();
        }
    }

    private sealed class HostTimer : ITimer
    {
        private readonly HostClock _clock;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private readonly ITimer _inner;
        private TimeSpan _period;
        private bool _isOverdue;
        private bool _isLagging;

        public HostTimer(HostClock clock, TimeProvider cluster, TimerCallback callback, object? state)
        {
            (_clock, _callback, _state) = (clock, callback, state);
            _inner = cluster.CreateTimer(
                static timer => ((HostTimer)timer!).Fire(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_clock._lock)
            {
                if (_isLagging && dueTime == TimeSpan.Zero && period == _period)
                {
                    // Keep the pending delay. Otherwise, a timer that is repeatedly set to zero would never fire.
                    return true;
                }

                _isLagging = false;
                (_period, _isOverdue) = (period, false);
                return _inner.Change(dueTime, period);
            }
        }

        public void Resume()
        {
            if (_isOverdue)
            {
                Change(TimeSpan.Zero, _period);
            }
        }

        public void Dispose() => _inner.Dispose();

        public ValueTask DisposeAsync() => _inner.DisposeAsync();

        private void Fire()
        {
            lock (_clock._lock)
            {
                if (_clock._isFrozen)
                {
                    _inner.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                    _isOverdue = true;
                    _isLagging = false;
                    _clock._overdue.Add(this);
                    return;
                }

                _isLagging = !_isLagging && _clock.Lag > TimeSpan.Zero;
                if (_isLagging)
                {
                    _inner.Change(_clock.Lag, _period);
                    return;
                }
            }

            _callback(_state);
        }
    }
}
