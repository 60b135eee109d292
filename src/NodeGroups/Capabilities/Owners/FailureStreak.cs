using NodeGroups.Protocol;

namespace NodeGroups.Owners;

/// <summary>Tracks the consecutive failures of one key's job on this node, and computes its exponential backoff.
/// Thread-safe.</summary>
/// <remarks>The streak survives changes of ownership, so that a job that moves away and back is not retried more
/// often.</remarks>
internal sealed class FailureStreak(TimeProvider time)
{
    private const int PersistentCount = 3;

    private readonly Lock _lock = new();
    private long? _runningSince;
    private long _first;
    private long _last;
    private int _count;
    private TimeSpan _pause;

    /// <summary>Gets the duration of the last failed run.</summary>
    public TimeSpan LastRun { get; private set; }

    /// <summary>Gets the remaining backoff delay.</summary>
    public TimeSpan PauseLeft
    {
        get
        {
            lock (_lock)
            {
                return _count == 0 ? TimeSpan.Zero : TimeSpan.Max(TimeSpan.Zero, _pause - time.GetElapsedTime(_last));
            }
        }
    }

    /// <summary>Gets whether the job keeps failing.</summary>
    public bool IsPersistent
    {
        get
        {
            lock (_lock)
            {
                return _count >= PersistentCount
                    && time.GetElapsedTime(_first, _last) >= OwnerTimes.PersistentFailureDuration
                    && !HasRecovered;
            }
        }
    }

    /// <summary>Gets whether the current run has lasted well beyond the last failed run. A job with a timer may fail
    /// only at its first tick.</summary>
    public bool IsPastLastFailure
    {
        get
        {
            lock (_lock)
            {
                return RunningTime > 1.5 * LastRun;
            }
        }
    }

    private bool HasRecovered => IsPastLastFailure && RunningTime > OwnerTimes.LongestRetryDelay;

    private TimeSpan RunningTime => _runningSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;

    public void OnStarted()
    {
        lock (_lock)
        {
            _runningSince = time.GetTimestamp();
        }
    }

    /// <summary>Records a run that did not fail. A run that was cancelled early does not end the streak.</summary>
    public void OnEnded(bool wasCancelled)
    {
        lock (_lock)
        {
            if (!wasCancelled || HasRecovered)
            {
                _count = 0;
            }

            _runningSince = null;
        }
    }

    /// <returns>The pause before the next run.</returns>
    public TimeSpan OnFailed()
    {
        lock (_lock)
        {
            _last = time.GetTimestamp();
            _count = HasRecovered ? 1 : _count + 1;
            if (_count == 1)
            {
                _first = _last;
            }

            LastRun = time.GetElapsedTime(_runningSince ?? _last, _last);
            _runningSince = null;
            return _pause = _count == 1 || LastRun > OwnerTimes.LongestRetryDelay
                ? OwnerTimes.FirstRetryDelay
                : TimeSpan.Min(2 * _pause, OwnerTimes.LongestRetryDelay);
        }
    }
}
