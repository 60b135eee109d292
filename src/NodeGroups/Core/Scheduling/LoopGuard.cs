namespace NodeGroups.Runtime;

/// <summary>Keeps loops and timers running whatever they throw, and knows which of them cannot continue.
/// Thread-safe.</summary>
/// <remarks>
/// Nobody awaits such code, so an exception would end a loop in silence, and on a timer end the process. The usual
/// cause is a moment without memory, in which logging fails, too. So nothing here throws.
/// The packages for SignalR and the caches compile this file, too, so it names no other type of the library.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="log">Logs what has failed, and its exception. It may throw.</param>
/// <param name="suppressed">Counts a failure that is not logged. It may throw.</param>
internal sealed class LoopGuard(TimeProvider time, Action<string, Exception> log, Action? suppressed = null)
{
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(5);

    /// <summary>A loop that has run for so long after its pause has recovered.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(2);

    /// <summary>A loop that has failed for so long cannot continue. Instances can lack memory together for a moment,
    /// and must not all be restarted for that.</summary>
    private static readonly TimeSpan s_stuckAfter = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    /// <summary>The latest failures in a row, by the name of what has failed.</summary>
    private readonly Dictionary<string, Streak> _streaks = [];
    private volatile string? _lost;
    private volatile bool _isStopping;
    private volatile bool _hasStopped;

    /// <summary>From now on, a cancellation or a disposed object is the ordinary end of a loop.</summary>
    public void OnStopping() => _isStopping = true;

    /// <summary>From now on, no loop starts again.</summary>
    public void OnStopped() => _hasStopped = true;

    /// <summary>Runs a loop until it returns, and starts it again after each exception. The task never fails.</summary>
    /// <param name="what">Its work, such as "receiving frames". Loops of one kind have the same constant.</param>
    /// <param name="loop">The loop. It starts on this thread, and must be able to start again after any step.</param>
    /// <param name="stop">Once this is cancelled, any exception is the ordinary end of the loop.</param>
    /// <param name="ownLog">Logs an exception and the pause after it, in place of the usual line.</param>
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

    /// <summary>Logs an exception that costs one item of work, while the others continue.</summary>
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
    public void OnLost(string what, Exception exception)
    {
        _lost = what;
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
                if (streak.IsLoop && Lasts(streak, now)
                    && time.GetElapsedTime(streak.First, streak.Latest) >= s_stuckAfter)
                {
                    return what;
                }
            }
        }

        return _lost;
    }

    private bool IsOrdinaryEnd(Exception exception) =>
        (_isStopping || _hasStopped) && exception is OperationCanceledException or ObjectDisposedException;

    private bool Lasts(in Streak streak, long now) =>
        time.GetElapsedTime(streak.Latest, now) < streak.Pause + s_recovery;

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
            // The line is lost. If the failure lasts, a later one reports it.
        }

        return pause;
    }

    /// <summary>Adds a failure to its streak. The pause is as long as the streak, so it doubles with each attempt of
    /// one loop, and no faster if many of a kind fail together.</summary>
    /// <returns>Whether to log it: one line for each pause.</returns>
    private bool Extend(string what, bool isLoop, out TimeSpan pause)
    {
        pause = s_shortestPause;
        long now = time.GetTimestamp();
        lock (_lock)
        {
            if (!_streaks.TryGetValue(what, out Streak streak) || !Lasts(streak, now))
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
