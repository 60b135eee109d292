using System.Diagnostics;
using System.Runtime.ExceptionServices;
using ThreadState = System.Threading.ThreadState;

namespace NodeGroups.Testing;

/// <summary>
/// A watchdog that detects, from another thread, that a test run in virtual time hangs, and explains the cause.
/// </summary>
/// <remarks>
/// It counts its own checks and CPU time instead of wall-clock time, so that a busy or suspended machine cannot fail a
/// run.
/// </remarks>
/// <param name="thread">The thread of the run.</param>
internal sealed class ProgressWatch(Thread thread)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private const int BlockedChecks = 20;

    /// <summary>
    /// The amount that an unblocked check subtracts from the blocked count, so that rare waits never add up.
    /// </summary>
    private const double UnblockedCredit = 0.1;

    private const int StalledChecks = 600;
    private static readonly TimeSpan s_busyLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_interruptLimit = TimeSpan.FromSeconds(10);

    private TimeSpan _elapsed;
    private TimeSpan _processorAtProgress = Environment.CpuUsage.TotalTime;
    private int _stalled;
    private double _blocked;

    /// <summary>Checks the run, once in each <see cref="Interval"/>.</summary>
    /// <param name="elapsed">Its virtual time.</param>
    /// <returns>Why it hangs; null if it does not.</returns>
    public string? Check(TimeSpan elapsed)
    {
        // Count this even while virtual time advances: a loop that sleeps between its awaits would run in real time.
        bool isBlocked = thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin) && !Debugger.IsAttached;
        _blocked = isBlocked ? _blocked + 1 : Math.Max(0, _blocked - UnblockedCredit);
        if (_blocked >= BlockedChecks)
        {
            return "The only thread of the run is stuck in a blocking wait, so nothing else can happen. Use await "
                + $"instead of Result, Wait or Sleep.{FindWait()}";
        }

        TimeSpan processor = Environment.CpuUsage.TotalTime;
        if (elapsed != _elapsed || Debugger.IsAttached)
        {
            (_elapsed, _processorAtProgress, _stalled) = (elapsed, processor, 0);
            return null;
        }

        if (processor - _processorAtProgress >= s_busyLimit)
        {
            return $"The code ran for {s_busyLimit.TotalSeconds} real seconds without any virtual time passing. Time "
                + "passes only when all code waits, so look for a loop that never awaits a timer or a message.";
        }

        return ++_stalled < StalledChecks ? null
            : "The run made no progress for one minute of real time. Look for code that waits for a socket, a process "
                + "or the console, which a virtual run does not support. To test in real time, use TestCluster.Start.";
    }

    /// <summary>
    /// Interrupts the blocked thread to capture its stack. The thread then sleeps forever, so that the application's
    /// exception handlers never see the interruption.
    /// </summary>
    private string FindWait()
    {
        TaskCompletionSource<string> site = new();
        AppDomain.CurrentDomain.FirstChanceException += OnException;
        thread.Interrupt();
        return site.Task.Wait(s_interruptLimit) ? site.Task.Result : string.Empty;

        void OnException(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (thrown.Exception is ThreadInterruptedException && Thread.CurrentThread == thread)
            {
                site.TrySetResult(CallSite.Describe());
                Thread.Sleep(Timeout.Infinite);
            }
        }
    }
}
