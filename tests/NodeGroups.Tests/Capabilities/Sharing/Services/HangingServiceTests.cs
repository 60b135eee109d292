using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Services;

/// <summary>A service that never starts, or never ends, delays no other for long.</summary>
internal sealed class HangingServiceTests
{
    [Test]
    public async Task Removal_should_end_a_set_up_that_hangs()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a");
        TaskCompletionSource begun = new();
        node.Catalogue.Offer("test", async (_, token) =>
        {
            begun.SetResult();
            await Task.Delay(Timeout.Infinite, token);
        });
        Task<GroupReply<bool>> activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await begun.Task.WaitAsync(cluster.Token);
        GroupReply<bool> removed = await node.All.RemoveServiceAsync("test", cluster.Token);
        CallError? error = (await activating).Single().Error;
        Assert.That(removed.Single().Status, Is.EqualTo(ReplyStatus.Replied));
        Assert.That(error!.Message, Does.Contain("changed again before its setup completed"));
        Assert.That(node.Catalogue.Active, Is.Empty);
    }

    [Test]
    public async Task Set_up_that_blocks_its_thread_should_fail_after_a_minute()
    {
        FakeTimeProvider time = new();
        using ManualResetEventSlim mayEnd = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a", options => options.TimeProvider = time);
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", (_, _) =>
        {
            begun.TrySetResult();
            mayEnd.Wait(cluster.Token);
            return ValueTask.CompletedTask;
        });
        Task<GroupReply<bool>> activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await begun.Task.WaitAsync(cluster.Token);

        time.Advance(TimeSpan.FromMinutes(1));
        CallError? error = (await activating.WaitAsync(cluster.Token)).Single().Error;
        GroupReply<bool> removed = await node.All.RemoveServiceAsync("test", cluster.Token);
        mayEnd.Set();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(error?.Reason, Is.EqualTo(CallResult.HandlerFailed));
            Assert.That(error?.Message, Does.Contain(nameof(TimeoutException)));
            Assert.That(removed.AllReplied, Is.True);
            Assert.That(node.Catalogue.Active, Is.Empty);
        }
    }

    [Test]
    public async Task Removal_that_blocks_its_thread_should_end_after_half_a_minute()
    {
        FakeTimeProvider time = new();
        using ManualResetEventSlim mayEnd = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a", options => options.TimeProvider = time);
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", (context, _) =>
        {
            context.OnRemoved(() =>
            {
                begun.SetResult();
                mayEnd.Wait(cluster.Token);
                return ValueTask.CompletedTask;
            });
            return ValueTask.CompletedTask;
        });
        await node.All.ActivateServiceAsync("test", default, cluster.Token);
        Task<GroupReply<bool>> removing = node.All.RemoveServiceAsync("test", cluster.Token).AsTask();
        await begun.Task.WaitAsync(cluster.Token);

        time.Advance(TimeSpan.FromSeconds(30));
        GroupReply<bool> removed = await removing.WaitAsync(cluster.Token);
        mayEnd.Set();

        Assert.That(removed.Results, Is.EqualTo(new[] { true }));
    }
}
