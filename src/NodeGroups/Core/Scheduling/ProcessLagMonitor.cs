using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Measures how late this process runs its timers and thread pool work, so that a node does not blame its
/// peers for its own lag. Thread-safe.</summary>
/// <remarks>Network replies wait in the pool's queue, which timers bypass. So in a starved process, timeouts expire on
/// time while the replies are still queued. To detect this, existing timers report how late they fired, and an empty
/// work item then measures the wait in the queue. An idle process needs no extra wake-ups for this.</remarks>
internal sealed class ProcessLagMonitor(Platform platform) : IThreadPoolWorkItem
{
    /// <summary>Shorter delays are normal, because of garbage collection or the coarse timers of Windows.</summary>
    private static readonly TimeSpan s_noticeableDelay = TimeSpan.FromMilliseconds(40);

    private static readonly TimeSpan s_markerInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a delay is remembered. This outlasts the timeouts that were running during the
    /// delay.</summary>
    private static readonly TimeSpan s_delayRetention = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly RecentDelays _delays = new(s_delayRetention);

    /// <summary>When the waiting marker was queued; null if none waits.</summary>
    private TimeSpan? _queuedAt;
    private TimeSpan _nextMarker;

    /// <summary>When the first and the last delay of the current series ended.</summary>
    private (TimeSpan First, TimeSpan Last)? _series;

    /// <summary>Gets the current lag, including the wait of a marker that has not run yet.</summary>
    public ProcessLag Lag
    {
        get
        {
            lock (_lock)
            {
                TimeSpan now = Now;
                TimeSpan waiting = now - _queuedAt ?? TimeSpan.Zero;
                if (waiting >= s_noticeableDelay)
                {
                    Record(waiting, now);
                }

                return _series is { } series && _delays.Longest >= s_noticeableDelay
                    ? new ProcessLag(_delays.Longest, series.Last - series.First, TimeSinceLast: now - series.Last)
                    : default;
            }
        }
    }

    /// <summary>Gets how long the marker has been in the pool's queue; zero if none is there. Work that runs now was
    /// queued before it, and so has waited at least as long.</summary>
    public TimeSpan QueueWait
    {
        get
        {
            lock (_lock)
            {
                return Now - _queuedAt ?? TimeSpan.Zero;
            }
        }
    }

    private TimeSpan Now => platform.Clock.GetElapsedTime(platform.ClockOrigin);

    /// <summary>Records how late a timer's work has started, and tests the pool's queue if that is due.</summary>
    public void Check(TimeSpan lateness)
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            bool isMarkerDue = _queuedAt is null && now >= _nextMarker;
            if (lateness >= s_noticeableDelay)
            {
                Record(lateness, now);
            }

            if (!isMarkerDue)
            {
                return;
            }

            _nextMarker = now + s_markerInterval;
            if (platform.IsPoolIdle)
            {
                Record(TimeSpan.Zero, now);
                return;
            }

            platform.QueueWork(this);
            _queuedAt = now;
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            Record(now - _queuedAt!.Value, now);
            _queuedAt = null;
        }
    }

    /// <summary>Records a measured delay. Only a later measurement clears it, never time alone, because a badly lagging
    /// process measures rarely.</summary>
    private void Record(TimeSpan delay, TimeSpan now)
    {
        _delays.Add(delay, now);
        TimeSpan started = now - delay;
        if (started - _series?.Last >= s_delayRetention)
        {
            _series = null;
        }

        if (delay >= s_noticeableDelay)
        {
            _series = (_series?.First ?? now, now);
        }
    }
}
