using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class WorkQueueTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    /// <summary>After this time a worker counts as blocked. On the real clock, so does one that has lost the
    /// processor.</summary>
    private static readonly TimeSpan s_blockedTime = TimeSpan.FromMilliseconds(2);

    [ThreadStatic]
    private static int t_depth;

    [Test]
    public async Task Item_that_throws_should_be_logged_and_cost_no_other()
    {
        TaskCompletionSource<Exception> logged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        LoopGuard guard = new(TimeProvider.System, (_, exception) => logged.SetResult(exception));
        WorkQueue<Action> queue = new(ProcessPlatform.Instance, guard, static item => item(), Nothing);

        queue.Hold(static () => throw NoMemory.Create());
        queue.Enqueue(ran.SetResult);

        await ran.Task.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(await logged.Task.WaitAsync(TimeSpan.FromSeconds(30)), Is.InstanceOf<OutOfMemoryException>());
    }

    [Test]
    public async Task WorkQueue_should_run_each_item_once()
    {
        const int Count = 10_000;
        int[] runs = new int[Count];
        using CountdownEvent left = new(Count);
        WorkQueue<int> queue = new(
            ProcessPlatform.Instance,
            StrictGuard.Create(),
            item =>
            {
                Interlocked.Increment(ref runs[item]);
                left.Signal();
            },
            Nothing);

        Parallel.For(0, Count, queue.Enqueue);

        bool all = await Task.Run(() => left.Wait(s_limit));
        Assert.That(all, Is.True);
        Assert.That(runs, Is.All.EqualTo(1));
    }

    [Test]
    public async Task WorkQueue_should_run_others_while_an_item_blocks()
    {
        using ManualResetEventSlim release = new();
        TaskCompletionSource blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource last = new(TaskCreationOptions.RunContinuationsAsynchronously);
        WorkQueue<int> queue = new(
            ProcessPlatform.Instance,
            StrictGuard.Create(),
            item =>
            {
                if (item == 0)
                {
                    release.Wait(s_limit);
                    blocked.SetResult();
                }
                else if (item == 100)
                {
                    last.SetResult();
                }
            },
            Nothing);

        for (int item = 0; item <= 100; item++)
        {
            queue.Enqueue(item);
        }

        await last.Task.WaitAsync(s_limit);
        Assert.That(blocked.Task.IsCompleted, Is.False);
        release.Set();
        await blocked.Task.WaitAsync(s_limit);
    }

    [Test]
    public async Task WorkQueue_should_never_run_an_item_on_the_stack_of_its_producer()
    {
        WorkQueue<TaskCompletionSource<int>> queue =
            new(ProcessPlatform.Instance, StrictGuard.Create(), item => item.SetResult(t_depth), Nothing);
        TaskCompletionSource<int> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        t_depth = 1;
        queue.Enqueue(ended);
        t_depth = 0;

        Assert.That(await ended.Task.WaitAsync(s_limit), Is.Zero);
    }

    [Test]
    public async Task WorkQueue_should_run_held_items_when_started()
    {
        using CountdownEvent left = new(3);
        WorkQueue<int> queue =
            new(ProcessPlatform.Instance, StrictGuard.Create(), _ => left.Signal(), Nothing);

        queue.Start();
        queue.Hold(1);
        queue.Hold(2);
        queue.Hold(3);
        Assert.That(left.CurrentCount, Is.EqualTo(3));
        queue.Start();

        Assert.That(await Task.Run(() => left.Wait(s_limit)), Is.True);
    }

    [Test]
    public async Task WorkQueue_should_flush_what_items_left_behind_while_a_later_item_blocks()
    {
        int left = 0;
        using ManualResetEventSlim flushed = new();
        TaskCompletionSource<bool> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        FakeTimeProvider clock = new();
        WorkQueue<int>? queue = null;
        queue = new WorkQueue<int>(
            new PlatformWithClock(clock, watchesWorkers: true),
            StrictGuard.Create(),
            item =>
            {
                if (item == 0)
                {
                    Volatile.Write(ref left, queue!.CanDeferCommands ? 1 : 0);
                }
                else
                {
                    clock.Advance(s_blockedTime);
                    seen.SetResult(flushed.Wait(s_limit));
                }
            },
            () =>
            {
                if (Interlocked.Exchange(ref left, 0) == 1)
                {
                    flushed.Set();
                }
            });

        queue.Hold(0);
        queue.Hold(1);
        queue.Start();

        Assert.That(await seen.Task.WaitAsync(s_limit), Is.True);
        Assert.That(queue.CanDeferCommands, Is.False, "outside an item nothing may be left behind");
    }

    [Test]
    public async Task WorkQueue_should_leave_no_work_behind_once_a_worker_was_blocked()
    {
        using ManualResetEventSlim other = new();
        TaskCompletionSource<(bool Before, bool After)> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        FakeTimeProvider clock = new();
        WorkQueue<int>? queue = null;
        queue = new WorkQueue<int>(
            new PlatformWithClock(clock, watchesWorkers: true),
            StrictGuard.Create(),
            item =>
            {
                if (item == 1)
                {
                    other.Set();
                    return;
                }

                bool before = queue!.CanDeferCommands;
                clock.Advance(s_blockedTime);
                other.Wait(s_limit);
                seen.SetResult((before, queue.CanDeferCommands));
            },
            Nothing);

        queue.Hold(0);
        queue.Hold(1);
        queue.Start();

        Assert.That(await seen.Task.WaitAsync(s_limit), Is.EqualTo((true, false)));
    }

    [TestCase(0, true)]
    [TestCase(36, false)]
    public async Task WorkQueue_should_flush_half_way_only_if_other_nodes_have_no_calls(int away, bool isFlushed)
    {
        const int Count = 36;
        int done = 0;
        List<int> flushes = [];
        TaskCompletionSource all = new(TaskCreationOptions.RunContinuationsAsynchronously);
        WorkQueue<int> queue = new(
            new PlatformWithClock(new FakeTimeProvider(), watchesWorkers: true),
            StrictGuard.Create(),
            _ => done++,
            () =>
            {
                flushes.Add(done);
                if (done == Count)
                {
                    all.TrySetResult();
                }
            },
            () => away);
        for (int item = 0; item < Count; item++)
        {
            queue.Hold(item);
        }

        queue.Start();

        await all.Task.WaitAsync(s_limit);
        Assert.That(flushes.Contains((Count / 2) - 1), Is.EqualTo(isFlushed));
    }

    [Test]
    public async Task WorkQueue_should_run_many_items_at_once_when_each_blocks()
    {
        const int Count = 6;
        using CountdownEvent all = new(Count);
        using CountdownEvent met = new(Count);
        WorkQueue<int> queue = new(
            ProcessPlatform.Instance,
            StrictGuard.Create(),
            _ =>
            {
                all.Signal();
                if (all.Wait(s_limit))
                {
                    met.Signal();
                }
            },
            Nothing);

        for (int item = 0; item < Count; item++)
        {
            queue.Hold(item);
        }

        queue.Start();

        Assert.That(await Task.Run(() => met.Wait(s_limit)), Is.True);
    }

    private static void Nothing()
    {
    }
}
