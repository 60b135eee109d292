namespace NodeGroups.Testing;

/// <summary>
/// The clock of a test run in virtual time. Time stands still until <see cref="FireNext"/> advances it to the next
/// timer. Only the thread that created the clock may use it.
/// </summary>
/// <param name="onOtherThread">Is called on any other thread that uses the clock, to fail the run.</param>
internal sealed class VirtualClock(Action onOtherThread) : TimeProvider
{
    private static readonly DateTimeOffset s_start = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly int _thread = Environment.CurrentManagedThreadId;

    /// <summary>
    /// Timers with the same due time fire in the order in which they were set. Changing a timer leaves a stale entry,
    /// which is recognized by its sequence number.
    /// </summary>
    private readonly PriorityQueue<VirtualTimer, (long Due, long Sequence)> _timers = new();
    private long _now;
    private long _sequence;

    /// <summary>Gets the time since the start. Any thread may read it.</summary>
    public TimeSpan Elapsed => new(Volatile.Read(ref _now));

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp()
    {
        IsOwnThread();
        return _now;
    }

    public override DateTimeOffset GetUtcNow() => s_start.AddTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        VirtualTimer timer = new(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves the time to the next timer and fires it.</summary>
    /// <returns>False if no timer is set.</returns>
    public bool FireNext()
    {
        while (_timers.TryDequeue(out VirtualTimer? timer, out (long Due, long Sequence) entry))
        {
            if (timer.Sequence == entry.Sequence)
            {
                Volatile.Write(ref _now, entry.Due);
                timer.Fire();
                return true;
            }
        }

        return false;
    }

    private bool IsOwnThread()
    {
        if (Environment.CurrentManagedThreadId == _thread)
        {
            return true;
        }

        onOtherThread();
        return false;
    }

    private sealed class VirtualTimer(VirtualClock clock, TimerCallback callback, object? state) : ITimer
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();
        private (TimerCallback Callback, object? State)? _target = (callback, state);
        private TimeSpan _period;

        /// <summary>Gets the sequence number of the timer's valid queue entry; 0 while the timer is not set.</summary>
        public long Sequence { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, Timeout.InfiniteTimeSpan);
            ArgumentOutOfRangeException.ThrowIfLessThan(period, Timeout.InfiniteTimeSpan);
            if (_target is null || !clock.IsOwnThread())
            {
                return false;
            }

            (Sequence, _period) = (0, period);
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                Sequence = ++clock._sequence;
                long wait = Math.Clamp(dueTime.Ticks, 0, long.MaxValue - clock._now);
                clock._timers.Enqueue(this, (clock._now + wait, Sequence));
            }

            return true;
        }

        public void Fire()
        {
            Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            if (_context is null)
            {
                Call();
            }
            else
            {
                ExecutionContext.Run(_context, static timer => ((VirtualTimer)timer!).Call(), this);
            }
        }

        public void Dispose() => (Sequence, _target) = (0, null);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Call() => _target?.Callback(_target.Value.State);
    }
}
