namespace NodeGroups.Testing;

/// <summary>Runs a scenario for one seed after the other, until one fails.</summary>
/// <remarks>It queues itself again after each step, so the pool's thread never rests. A thread that returns from rest
/// takes the pool's items in another order.</remarks>
/// <param name="seeds">The seeds.</param>
/// <param name="scenario">The scenario.</param>
/// <param name="report">Receives each result.</param>
/// <param name="echo">Receives each line of the transcripts at once; null for nothing.</param>
internal sealed class RunSeries(
    IReadOnlyList<int> seeds, Func<TestCluster, Task> scenario, Action<RunResult> report, TextWriter? echo)
    : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource _ended = new();
    private volatile VirtualRun? _run;
    private volatile bool _isBetweenRuns = true;
    private int _started;

    /// <summary>Runs all seeds. This thread watches meanwhile that no run hangs.</summary>
    /// <returns>Whether all have passed.</returns>
    public bool Run()
    {
        using RealTimerListener timers = new() { Started = () => _run?.OnRealTimer() };
        AppDomain.CurrentDomain.UnhandledException += (_, thrown) => OnUnhandled((Exception)thrown.ExceptionObject);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        while (!_ended.Task.Wait(ProgressWatch.Interval))
        {
            VirtualRun? run = _run;
            if (run?.Result is { Failure: not null })
            {
                break; // the code may never return to the pool after it has failed
            }

            if (run?.Watch.Check(run.Elapsed) is { } hang)
            {
                // Work can go on for ever after the scenario has passed, too.
                run.End(hang);
                report(run.Result! with { Failure = run.Result!.Failure ?? hang });
                return false;
            }
        }

        report(_run!.Result!);
        return _run.Result!.Failure is null;
    }

    void IThreadPoolWorkItem.Execute()
    {
        RunResult? result = _run?.Result;
        if (result is not null && (result.Failure is not null || _started == seeds.Count))
        {
            _ended.TrySetResult();
            return;
        }

        if (result is not null && !_isBetweenRuns)
        {
            _isBetweenRuns = true;
            _run!.Close();
        }
        else if (ThreadPool.PendingWorkItemCount > 0)
        {
            // Time passes, and the next run starts, only when all work is done.
        }
        else if (_isBetweenRuns)
        {
            StartNext(result);
        }
        else
        {
            _run!.Step();
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void StartNext(RunResult? earlier)
    {
        VirtualRun run = new(seeds[_started++], echo);
        if (earlier is not null)
        {
            report(earlier);
        }

        (_run, _isBetweenRuns) = (run, false);
        _ = run.StartAsync(scenario);
    }

    /// <summary>Fails the run. The thread then waits for the end of the process, which the runtime would bring before
    /// the result is written.</summary>
    private void OnUnhandled(Exception exception)
    {
        if (_run is { Result: null } run)
        {
            run.End("Nothing caught this exception, so it would end a real process. "
                + FailureText.DescribeCause(exception));
            _ended.TrySetResult();
            Thread.Sleep(Timeout.Infinite);
        }
    }
}
