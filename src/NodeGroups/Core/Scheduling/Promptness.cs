using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Judges whether this process runs its timers and its queued work in time. Thread-safe.</summary>
/// <remarks>
/// Timers overtake the pool's queue, in which answers from the network wait. So a starved process sees its time-outs
/// expire on time, and would blame its peers. Whoever has a timer anyway reports how late that was, and a marker then
/// goes through the queue. So an idle process wakes no more often for this judgement.
/// </remarks>
internal sealed class Promptness(Platform platform) : IThreadPoolWorkItem
{
    /// <summary>Shorter waits are ordinary: a collection, or the coarse timers of Windows.</summary>
    private static readonly TimeSpan s_noticeable = TimeSpan.FromMilliseconds(40);

    private static readonly TimeSpan s_markerInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a delay counts. It outlasts the time-outs that were running during the delay.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();

    /// <summary>When the waiting marker was queued; null if none waits.</summary>
    private TimeSpan? _queuedAt;
    private TimeSpan _nextMarker;
    private TimeSpan _longest;
    private TimeSpan _longestAt;

    /// <summary>The ends of the first and the last of the delays that have followed each other closely.</summary>
    private (TimeSpan First, TimeSpan Last)? _spell;

    /// <summary>Gets the judgement, which includes the wait of a marker that has not run yet.</summary>
    public OwnPace Pace
    {
        get
        {
            lock (_lock)
            {
                TimeSpan now = Now;
                TimeSpan waiting = now - _queuedAt ?? TimeSpan.Zero;
                if (waiting >= s_noticeable)
                {
                    Record(waiting, now);
                }

                return _spell is { } spell && _longest >= s_noticeable
                    ? new OwnPace(_longest, spell.Last - spell.First, Calm: now - spell.Last)
                    : default;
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
            if (lateness >= s_noticeable)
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

    /// <summary>Only a later measurement ends a delay, never time alone: a very late process measures rarely.</summary>
    private void Record(TimeSpan delay, TimeSpan now)
    {
        if (delay >= _longest || now - _longestAt >= s_memory)
        {
            _longest = delay;
            _longestAt = now;
        }

        TimeSpan started = now - delay;
        if (started - _spell?.Last >= s_memory)
        {
            _spell = null;
        }

        if (delay >= s_noticeable)
        {
            _spell = (_spell?.First ?? now, now);
        }
    }
}
