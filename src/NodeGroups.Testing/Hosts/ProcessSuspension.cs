namespace NodeGroups.Testing;

/// <summary>Suspends a test host's process while it is paused or dead, by freezing its timers. Thread-safe.</summary>
/// <param name="world">What all hosts share.</param>
/// <param name="plan">The settings of the process.</param>
/// <param name="clock">The clock of the process.</param>
internal sealed class ProcessSuspension(World world, HostPlan plan, HostClock clock)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _woken;
    private ITimer? _pause;
    private TimeSpan _pauseEnd;
    private int _pauses;
    private bool _isDead;
    private bool _isReleased;

    /// <summary>Gets a task that completes when the process may run.</summary>
    public Task Awake => Volatile.Read(ref _woken)?.Task ?? Task.CompletedTask;

    /// <summary>Pauses the process. Pauses that overlap end with the last one.</summary>
    public void Pause(TimeSpan duration)
    {
        lock (_lock)
        {
            TimeSpan end = world.Clock.GetElapsedTime(0) + duration;
            if (_isDead || _isReleased || (_pause is not null && end <= _pauseEnd))
            {
                return;
            }

            Freeze();
            world.Network.SetSilent(plan.Endpoint, true);
            _pause?.Dispose();
            _pauseEnd = end;
            _pause = world.Clock.CreateTimer(OnPauseOver, ++_pauses, duration, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Freezes the process until <see cref="Release"/> is called.</summary>
    public void Die()
    {
        lock (_lock)
        {
            _isDead = true;
            _pause?.Dispose();
            _pause = null;
            if (!_isReleased)
            {
                Freeze();
            }
        }
    }

    /// <summary>
    /// Freezes the timers that a process leaves behind when it exits. If the host was paused, it responds again.
    /// </summary>
    public void Exit()
    {
        lock (_lock)
        {
            _isDead = true;
            EndPause();
            clock.Freeze();
        }
    }

    /// <summary>Lets the process run from now on, whatever happens to its host.</summary>
    public void Release()
    {
        lock (_lock)
        {
            _isReleased = true;
            Wake();
        }
    }

    private void OnPauseOver(object? number)
    {
        lock (_lock)
        {
            // A real timer can still fire after it has been disposed.
            if (_pause is not null && _pauses == (int)number!)
            {
                world.Log($"{plan.Name} continues");
                Wake();
            }
        }
    }

    private void Freeze()
    {
        _woken ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        clock.Freeze();
    }

    private void Wake()
    {
        EndPause();
        clock.Thaw();
        _woken?.SetResult();
        _woken = null;
    }

    private void EndPause()
    {
        if (_pause is not null)
        {
            _pause.Dispose();
            _pause = null;
            world.Network.SetSilent(plan.Endpoint, false);
        }
    }
}
