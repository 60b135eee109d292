using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>Loops and timers continue whatever they throw. The fake clock runs them on the test's thread.</summary>
internal sealed class LoopGuardTests
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(100);

    [Test]
    public void Loop_should_start_again_after_growing_pauses_even_if_the_log_throws([Values] bool logThrows)
    {
        FakeTimeProvider time = new();
        long origin = time.GetTimestamp();
        int lines = 0;
        LoopGuard guard = new(time, (_, _) =>
        {
            lines++;
            if (logThrows)
            {
                throw NoMemory.Create();
            }
        });
        List<double> starts = [];

        Task running = guard.RunAsync("work", FailAsync, CancellationToken.None);
        Advance(time, seconds: 30);

        Assert.That(starts, Is.EqualTo([0, 100, 200, 400, 800, 1600, 3200, 6400, 11_400, 16_400]));
        Assert.That((running.IsCompletedSuccessfully, lines), Is.EqualTo((true, 9)));

        Task FailAsync()
        {
            starts.Add(time.GetElapsedTime(origin).TotalMilliseconds);
            return starts.Count < 10 ? throw NoMemory.Create() : Task.CompletedTask;
        }
    }

    [Test]
    public void Loop_should_be_stuck_after_ten_seconds_of_failures_and_until_it_has_recovered()
    {
        FakeTimeProvider time = new();
        LoopGuard guard = new(time, static (_, _) => { });
        bool fails = true;
        _ = guard.RunAsync("work", () => fails ? throw NoMemory.Create() : new TaskCompletionSource().Task, default);

        Advance(time, seconds: 10);
        Assert.That(guard.FindStuck(), Is.Null);
        for (int second = 12; second < 60; second += 2)
        {
            Advance(time, seconds: 2);
            Assert.That(guard.FindStuck(), Is.EqualTo("work"));
        }

        fails = false;
        Advance(time, seconds: 7);
        Assert.That(guard.FindStuck(), Is.Null);
    }

    [Test]
    public void Loop_that_works_between_its_failures_and_single_items_should_never_be_stuck()
    {
        FakeTimeProvider time = new();
        LoopGuard guard = new(time, static (_, _) => { });
        _ = guard.RunAsync("work", WorkAndFailAsync, CancellationToken.None);

        for (int second = 0; second < 60; second++)
        {
            guard.Report("item", NoMemory.Create());
            Advance(time, seconds: 1);
            Assert.That(guard.FindStuck(), Is.Null);
        }

        async Task WorkAndFailAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(3), time).ConfigureAwait(false);
            throw NoMemory.Create();
        }
    }

    [TestCase("its token", false)]
    [TestCase("the stop of the node", false)]
    [TestCase("nothing", true)]
    public void Cancellation_should_end_a_loop_only_with_a_cause(string cause, bool continues)
    {
        int lines = 0;
        LoopGuard guard = new(new FakeTimeProvider(), (_, _) => lines++);
        if (cause == "the stop of the node")
        {
            guard.OnStopping();
        }

        Task running = guard.RunAsync(
            "work", static () => throw new OperationCanceledException(), new CancellationToken(cause == "its token"));

        Assert.That((!running.IsCompleted, lines > 0), Is.EqualTo((continues, continues)));
    }

    [Test]
    public void Loop_should_not_start_again_after_its_node_has_stopped()
    {
        FakeTimeProvider time = new();
        LoopGuard guard = new(time, static (_, _) => { });
        Task running = guard.RunAsync("work", static () => throw NoMemory.Create(), CancellationToken.None);

        guard.OnStopped();
        Advance(time, seconds: 1);

        Assert.That(running.IsCompletedSuccessfully, Is.True);
    }

    [Test]
    public async Task Loop_should_continue_without_memory_for_the_timer_of_its_pause()
    {
        LoopGuard guard = new(new NoTimers(), static (_, _) => { });
        int starts = 0;

        await guard.RunAsync("work", () => ++starts == 1 ? throw NoMemory.Create() : Task.CompletedTask, default);

        Assert.That(starts, Is.EqualTo(2));
    }

    [TestCase(false, 2)]
    [TestCase(true, 3)]
    public void Timer_that_throws_should_be_logged_and_fire_again(bool repeats, int expected)
    {
        FakeTimeProvider clock = new();
        using AwaitedLog log = new();
        NodeTime time = NodeTime.Of(clock);
        time.Logger = log;
        TimeSpan second = TimeSpan.FromSeconds(1);
        int calls = 0;
        using ITimer timer = time.CreateTimer(Elapse, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        timer.Change(second, repeats ? second : Timeout.InfiniteTimeSpan);
        Advance(clock, seconds: 3);

        Assert.That((calls, log.Has(1062)), Is.EqualTo((expected, true)));

        void Elapse(object? state)
        {
            if (++calls == 1)
            {
                throw NoMemory.Create();
            }
        }
    }

    private static void Advance(FakeTimeProvider time, int seconds)
    {
        // Continuations run inline only without the test framework's context.
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        for (int step = 0; step < 10 * seconds; step++)
        {
            time.Advance(s_step);
        }

        SynchronizationContext.SetSynchronizationContext(context);
    }

    private sealed class NoTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            throw NoMemory.Create();
    }
}
