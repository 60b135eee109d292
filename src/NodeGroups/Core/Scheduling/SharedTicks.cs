using System.Collections.Concurrent;

namespace NodeGroups.Runtime;

/// <summary>Runs the periodic checks of all nodes in this process on one timer per period, because separate timers
/// would each wake threads. Thread-safe.</summary>
/// <remarks>Checks run one after another, so each must be short. A node with a custom or simulated clock gets its own
/// timers.</remarks>
internal sealed class SharedTicks
{
    private static readonly ConcurrentDictionary<TimeSpan, SharedTicks> s_byPeriod = new();

    private readonly Lock _gate = new();
    private Action[] _checks = [];
    private ITimer? _timer;

    private SharedTicks()
    {
    }

    /// <summary>Runs a check after each period, the first one at most a period from now.</summary>
    /// <param name="time">The clock. Unless it is the system clock, each check gets its own timer.</param>
    /// <param name="period">The period.</param>
    /// <param name="check">The check.</param>
    /// <returns>Ends the checks when disposed.</returns>
    public static IDisposable Start(TimeProvider time, TimeSpan period, Action check)
    {
        if (time is not NodeTime { IsPlatformClock: true, Platform: ProcessPlatform } node)
        {
            return time.CreateTimer(static state => ((Action)state!)(), check, period, period);
        }

        SharedTicks ticks = s_byPeriod.GetOrAdd(period, static _ => new SharedTicks());
        Action guarded = () => Run(check, node.Loops);
        ticks.Add(guarded, time, period);
        return new Registration(ticks, guarded);
    }

    /// <summary>Runs a check, and reports a failure to the check's own node, not to the node that created the
    /// timer.</summary>
    private static void Run(Action check, LoopGuard guard)
    {
        try
        {
            check();
        }
        catch (Exception exception)
        {
            guard.OnFailed("running a periodic check", exception);
        }
    }

    private void Add(Action check, TimeProvider time, TimeSpan period)
    {
        lock (_gate)
        {
            _checks = [.. _checks, check];
            _timer ??= time.CreateTimer(static ticks => ((SharedTicks)ticks!).Run(), this, period, period);
        }
    }

    private void Remove(Action check)
    {
        lock (_gate)
        {
            _checks = [.. _checks.Where(one => one != check)];
            if (_checks.Length == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }
    }

    private void Run()
    {
        foreach (Action check in Volatile.Read(ref _checks))
        {
            check();
        }
    }

    private sealed class Registration(SharedTicks ticks, Action check) : IDisposable
    {
        public void Dispose() => ticks.Remove(check);
    }
}
