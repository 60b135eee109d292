using System.Diagnostics.CodeAnalysis;
using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>One deterministic run of a test scenario in virtual time, on the thread pool's only thread.</summary>
/// <remarks>
/// Code that uses <c>ConfigureAwait(false)</c> would escape a custom scheduler, so the thread pool is the scheduler.
/// With one thread, its order is always the same. Whenever the pool has no work, <see cref="Step"/> checks the
/// scenario's conditions, such as those of <c>UntilAsync</c>, and then advances time to the next timer.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A cluster in virtual time needs no disposal.")]
internal sealed class VirtualRun
{
    private readonly Thread _thread = Thread.CurrentThread;
    private readonly VirtualClock _clock;
    private readonly World _world;
    private readonly TestCluster _cluster;
    private RunResult? _result;

    /// <summary>
    /// Whether the pool's latest work was caused only by checking conditions. For example, <c>GetHealth</c> posts to a
    /// node's loop. Another check would cause the same work again, so time would never advance.
    /// </summary>
    private bool _hasChecked;

    public VirtualRun(int seed, TextWriter? echo)
    {
        _clock = new VirtualClock(OnOtherThread);
        _world = new World(seed, _clock, new Transcript(() => _clock.Elapsed, echo));
        _cluster = new TestCluster(_world, checkInterval: null);
        Watch = new ProgressWatch(_thread);
        BufferPool.ReplaceShared(_clock);
        Console.SetOut(new ConsoleLines(_world.Transcript));
        Console.SetError(new ConsoleLines(_world.Transcript));
    }

    public TimeSpan Elapsed => _clock.Elapsed;

    public ProgressWatch Watch { get; }

    public bool AllowsRealTimers => _cluster.AllowsRealTimers;

    /// <summary>Gets the result; null while the run is in progress.</summary>
    public RunResult? Result => Volatile.Read(ref _result);

    public async Task StartAsync(Func<TestCluster, Task> scenario)
    {
        try
        {
            await scenario(_cluster).ConfigureAwait(false);
            _cluster.Conditions.Check();
            End(failure: null);
        }
        catch (Exception exception)
        {
            End(FailureText.DescribeCause(exception));
        }
    }

    /// <summary>Checks the conditions, and fires the next timer. Called when the pool has no work.</summary>
    public void Step()
    {
        bool hasSettled = !_hasChecked && _cluster.Conditions.Check();
        _hasChecked = false;
        if (_world.Failure.IsCompleted)
        {
            End(failure: null);
        }
        else if (ThreadPool.PendingWorkItemCount > 0)
        {
            // If a condition was met, the scenario continues at this time.
            _hasChecked = !hasSettled;
        }
        else if (!_clock.FireNext())
        {
            End(
                "The scenario awaits something that nothing in the run can complete, because no task is ready to run "
                + "and no timer is set. A virtual run does not wait for sockets, processes or other threads.");
        }
        else if (Elapsed > _cluster.TimeLimit)
        {
            End(
                $"The scenario did not end within {_cluster.TimeLimit} of virtual time. If it needs longer, raise "
                + "cluster.TimeLimit. Otherwise, it awaits something that never happens, such as a call on a crashed "
                + "host or real I/O.");
        }
    }

    /// <summary>Sets the result, unless there is one. Any thread may call this.</summary>
    /// <param name="failure">The cause; null if the scenario has passed. An earlier failure outside the scenario takes
    /// precedence.</param>
    public void End(string? failure)
    {
        if (Result is null)
        {
            failure = _world.Failure.IsCompleted ? FailureText.DescribeCause(_world.Failure.Result) : failure;
            RunResult result = RunResult.Of(_world.Seed, Elapsed, _world.Transcript, failure);
            Interlocked.CompareExchange(ref _result, result, null);
        }
    }

    /// <inheritdoc cref="TestCluster.End"/>
    public void Close() => _cluster.End();

    /// <summary>Fails the run if its own code has started a timer of the system's clock.</summary>
    public void OnRealTimer()
    {
        if (Thread.CurrentThread == _thread && !_cluster.AllowsRealTimers && Result is null && !HousekeepingTimers.IsStarting())
        {
            End("A real timer was started, which does not follow virtual time. Pass it the TimeProvider of the host's "
                + "services, or cluster.Clock in a scenario. If it never has to fire, set cluster.AllowsRealTimers."
                + CallSite.Describe());
        }
    }

    private void OnOtherThread()
    {
        if (Result is null)
        {
            End(
                "Another thread used a node or the virtual clock, so the run is not repeatable. Use Task.Run instead "
                + $"of your own thread or TaskCreationOptions.LongRunning.{CallSite.Describe()}");
        }
    }
}
