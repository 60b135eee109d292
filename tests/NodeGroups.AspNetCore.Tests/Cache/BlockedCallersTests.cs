using NodeGroups.Caching;
using NodeGroups.Runtime;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Synchronous callers of the cache hold threads, for which <see cref="PoolWatch"/> must add others.</summary>
internal sealed class BlockedCallersTests
{
    [Test]
    public async Task Caller_that_waits_should_be_watched_as_a_held_thread()
    {
        TaskCompletionSource watched = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<int> answer = new();
        BlockedCallers callers = new(new PoolWatch(_ => watched.SetResult(), TimeProvider.System, idleMilliseconds: 1));

        Task<int> caller = Task.Run(() => callers.Wait(new ValueTask<int>(answer.Task)));
        try
        {
            await watched.Task.WaitAsync(TimeSpan.FromMinutes(1));
            Assert.That((callers.HoldsThreads, callers.CountHeldThreads(), callers.IsBusy), Is.EqualTo((true, 1, true)));
        }
        finally
        {
            answer.SetResult(7);
        }

        Assert.That(await caller, Is.EqualTo(7));
        Assert.That((callers.HoldsThreads, callers.CountHeldThreads(), callers.IsBusy), Is.EqualTo((false, 0, false)));
    }

    [Test]
    public void Call_that_has_failed_should_throw_its_own_exception_and_start_no_watch()
    {
        bool isWatched = false;
        BlockedCallers callers = new(new PoolWatch(_ => isWatched = true, TimeProvider.System, idleMilliseconds: 1));

        Assert.That(() => callers.Wait(ValueTask.FromException<int>(new TimeoutException())), Throws.TypeOf<TimeoutException>());
        Assert.That((isWatched, callers.Running), Is.EqualTo((false, 0)));
    }
}
