namespace NodeGroups.Runtime;

/// <summary>Supervises background loops and timers: it logs their exceptions, restarts them with backoff, and reports
/// loops that keep failing to the health check. Thread-safe.</summary>
/// <remarks>Nobody awaits background code, so an exception would silently end a loop, or end the process if a timer
/// throws it. The usual cause is a brief lack of memory, during which logging fails too, so this class never throws.
/// Other packages also compile this file, so it uses no other type of the library.</remarks>
/// <param name="time">The clock.</param>
/// <param name="log">Logs a failure, given a description of the work and the exception. It may throw.</param>
/// <param name="suppressed">Counts a failure that is not logged. It may throw.</param>
internal sealed class LoopGuard(TimeProvider time, Action<string, Exception> log, Action? suppressed = null)
{
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(5);

    /// <summary>A loop that has run for so long after its pause has recovered.</summary>
    private static readonly TimeSpan s_recoveryDuration = TimeSpan.FromSeconds(2);

    /// <summary>A loop that has failed for this long counts as stuck. Instances can briefly lack memory at the same
    /// time, and must not all be restarted for that.</summary>
    private static readonly TimeSpan s_stuckTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    /// <summary>The current streak of failures for each kind of work.</summary>
    private readonly Dictionary<string, Streak> _streaks = [];
    private volatile string? _failedToStart;
    private volatile bool _isStopping;
    private volatile bool _hasStopped;

    /// <summary>From now on, a cancellation or a disposed object is the ordinary end of a loop.</summary>
    public void OnStopping() => _isStopping = true;

    /// <summary>From now on, no loop starts again.</summary>
    public void OnStopped() => _hasStopped = true;

    /// <summary>Runs a loop until it returns, and starts it again after each exception. The task never fails.</summary>
    /// <param name="what">Describes the work, such as "receiving frames". Loops of one kind pass the same
    /// constant.</param>
    /// <param name="loop">The loop. It starts on this thread, and must be able to start again after any step.</param>
    /// <param name="stop">Once this is cancelled, any exception is the ordinary end of the loop.</param>
    /// <param name="ownLog">Logs an exception and the following pause, instead of the default log entry.</param>
    public async Task RunAsync(
        string what, Func<Task> loop, CancellationToken stop, Action<Exception, TimeSpan>? ownLog = null)
    {
        do
        {
            TimeSpan pause;
            try
            {
                await loop().ConfigureAwait(false);
                return;
            }
            catch (Exception exception)
            {
                if (stop.IsCancellationRequested || IsOrdinaryEnd(exception))
                {
                    return;
                }

                pause = Record(what, exception, isLoop: true, ownLog);
            }

            try
            {
                await Task.Delay(pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception)
            {
                // Without memory for a timer, only blocking keeps the loop from spinning.
                Thread.Sleep(s_shortestPause);
            }
        }
        while (!stop.IsCancellationRequested && !_hasStopped);
    }

    /// <summary>Logs the exception of work that runs once, and that nobody awaits.</summary>
    public async Task ObserveAsync(string what, Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            Report(what, exception);
        }
    }

    /// <summary>Logs an exception that affects only one work item.</summary>
    public void Report(string what, Exception exception)
    {
        if (!IsOrdinaryEnd(exception))
        {
            Record(what, exception, isLoop: false, ownLog: null);
        }
    }

    /// <summary>Logs the exception of a loop that repeats by itself.</summary>
    /// <returns>How long it has to pause.</returns>
    public TimeSpan OnFailed(string what, Exception exception) => Record(what, exception, isLoop: true, ownLog: null);

    /// <summary>Records that a loop could not even start, so that nothing will start it again.</summary>
    public void OnStartFailed(string what, Exception exception)
    {
        _failedToStart = what;
        Report(what, exception);
    }

    /// <summary>Returns the name of a loop that cannot continue; null if all run.</summary>
    public string? FindStuck()
    {
        long now = time.GetTimestamp();
        lock (_lock)
        {
            foreach ((string what, Streak streak) in _streaks)
            {
                if (streak.IsLoop && IsOngoing(streak, now)
                    && time.GetElapsedTime(streak.First, streak.Latest) >= s_stuckTimeout)
                {
                    return what;
                }
            }
        }

        return _failedToStart;
    }

    private bool IsOrdinaryEnd(Exception exception) =>
        (_isStopping || _hasStopped) && exception is OperationCanceledException or ObjectDisposedException;

    private bool IsOngoing(in Streak streak, long now) =>
        time.GetElapsedTime(streak.Latest, now) < streak.Pause + s_recoveryDuration;

    /// <returns>The pause before the next attempt.</returns>
    private TimeSpan Record(string what, Exception exception, bool isLoop, Action<Exception, TimeSpan>? ownLog)
    {
        TimeSpan pause = s_shortestPause;
        try
        {
            if (!Extend(what, isLoop, out pause))
            {
                suppressed?.Invoke();
                return pause;
            }

            if (ownLog is null)
            {
                log(what, exception);
            }
            else
            {
                ownLog(exception, pause);
            }
        }
        catch (Exception)
        {
            // The log entry is lost. If the problem persists, a later failure is logged.
        }

        return pause;
    }

    /// <summary>Adds a failure to its streak. The pause equals the streak's duration, within 0.1 to 5 seconds. So it
    /// doubles with each attempt, and grows no faster if many loops of one kind fail together.</summary>
    /// <returns>Whether to log the failure, which happens once per pause.</returns>
    private bool Extend(string what, bool isLoop, out TimeSpan pause)
    {
        pause = s_shortestPause;
        long now = time.GetTimestamp();
        lock (_lock)
        {
            if (!_streaks.TryGetValue(what, out Streak streak) || !IsOngoing(streak, now))
            {
                _streaks[what] = new Streak(isLoop, First: now, Latest: now, Logged: now, pause);
                return true;
            }

            long length = time.GetElapsedTime(streak.First, now).Ticks;
            pause = new TimeSpan(Math.Clamp(length, s_shortestPause.Ticks, s_longestPause.Ticks));
            bool isDue = time.GetElapsedTime(streak.Logged, now) >= streak.Pause;
            _streaks[what] = streak with { Latest = now, Logged = isDue ? now : streak.Logged, Pause = pause };
            return isDue;
        }
    }

    /// <summary>Failures in a row, with their timestamps.</summary>
    private readonly record struct Streak(bool IsLoop, long First, long Latest, long Logged, TimeSpan Pause);
}
