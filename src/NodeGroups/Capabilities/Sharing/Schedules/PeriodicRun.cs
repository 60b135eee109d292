using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Runs a function at an interval. Runs never overlap: a run that becomes due during another run is skipped
/// and counted. Thread-safe.</summary>
internal sealed class PeriodicRun : IDisposable
{
    private readonly TimeProvider _time;
    private readonly LoopGuard _loops;
    private readonly TimeSpan _interval;
    private readonly Func<CancellationToken, ValueTask<RunOutcome>> _run;
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly long _origin;
    private ITimer _timer;

    /// <summary>The number of the current timer. A replaced timer may still fire.</summary>
    private int _generation;
    private TimeSpan _due;
    private bool _stopped;
    private RunCounts _counts;

    public PeriodicRun(
        TimeProvider time,
        TimeSpan delay,
        TimeSpan interval,
        Func<CancellationToken, ValueTask<RunOutcome>> run)
    {
        _time = time;
        _loops = NodeTime.Of(time).Loops;
        _interval = interval;
        _run = run;
        _origin = time.GetTimestamp();
        _due = delay;
        _timer = CreateTimer(_generation);
    }

    public RunCounts Counts
    {
        get
        {
            lock (_lock)
            {
                return _counts;
            }
        }
    }

    public void Start() => _timer.Change(_due, Timeout.InfiniteTimeSpan);

    /// <summary>Shifts the runs to another phase by at most half an interval, so that no run is repeated or
    /// skipped.</summary>
    /// <param name="delay">The time until any run of the new phase.</param>
    public void Align(TimeSpan delay)
    {
        lock (_lock)
        {
            TimeSpan now = _time.GetElapsedTime(_origin);
            TimeSpan distance = now + delay - _due;
            _due += distance - (_interval * Math.Round(distance / _interval));
            if (!_stopped && !_counts.IsRunning)
            {
                _timer.Dispose();
                _timer = CreateTimer(++_generation);
                _timer.Change(TimeSpan.Max(_due - now, TimeSpan.Zero), Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Starts no further runs. A run in progress continues.</summary>
    public void Drain()
    {
        lock (_lock)
        {
            _stopped = true;
            _timer.Dispose();
        }
    }

    /// <summary>Starts no further runs, and cancels a run in progress.</summary>
    public void Dispose()
    {
        Drain();
        _ = _ended.CancelAsync();
    }

    private ITimer CreateTimer(int generation) =>
        _time.CreateTimer(_ => Elapse(generation), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private void Elapse(int generation) => _ = _loops.ObserveAsync("running a schedule", RunAsync(generation));

    private async Task RunAsync(int generation)
    {
        lock (_lock)
        {
            if (_stopped || generation != _generation)
            {
                return;
            }

            _counts = _counts with { IsRunning = true };
        }

        RunOutcome outcome = default;
        try
        {
            outcome = await TryRunAsync().ConfigureAwait(false);
            if (outcome.Rest is { IsCompleted: false } rest)
            {
                lock (_lock)
                {
                    _counts = _counts.After(outcome) with { IsRunning = true };
                }

                outcome = default;
                await rest.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            // No timer is set during a run, so runs cannot overlap.
            lock (_lock)
            {
                _counts = _counts.After(outcome);
                if (!_stopped)
                {
                    Arm();
                }
            }
        }
    }

    private async ValueTask<RunOutcome> TryRunAsync()
    {
        try
        {
            return await _run(_ended.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            return new RunOutcome(HasRun: true, ExceptionText.Describe(exception));
        }
    }

    private void Arm()
    {
        TimeSpan now = _time.GetElapsedTime(_origin);
        _due += _interval;
        if (_due <= now)
        {
            long missed = ((now - _due).Ticks / _interval.Ticks) + 1;
            _counts = _counts with { Skipped = _counts.Skipped + missed };
            _due += _interval * missed;
        }

        _timer.Change(_due - now, Timeout.InfiniteTimeSpan);
    }
}
