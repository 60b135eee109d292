namespace NodeGroups.Tests;

/// <summary>The token of a handler, and cancellations that have nothing to do with it.</summary>
internal sealed class HandlerCancellationTests
{
    private const int HandlerFailed = 1300;
    private const int HandlerFailedLate = 1308;

    [Test]
    public async Task Handler_should_log_its_own_cancellation()
    {
        TaskCanceledException failure = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        node.Handle(Methods.Count, (_, _, _) => ValueTask.FromException(failure));

        await node.All.GossipCallAsync(Methods.Count, 1);

        Assert.That((await log.FirstAsync(HandlerFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Abort_should_cancel_a_handler_and_log_the_exception_of_its_callback()
    {
        IOException failure = new();
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        node.Handle(Methods.Count, (_, _, stop) =>
        {
            stop.Register(() => throw failure);
            started.SetResult();
            return new ValueTask(new TaskCompletionSource().Task);
        });
        await node.All.GossipCallAsync(Methods.Count, 1);
        await started.Task.WaitAsync(cluster.Token);

        node.Abort();

        Assert.That((await log.FirstAsync(HandlerFailed)).Exception?.InnerException, Is.SameAs(failure));
    }

    [Test]
    public async Task Cancelled_handler_should_be_logged_only_if_it_throws_another_exception()
    {
        IOException failure = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);

        await ThrowAfterCancellationAsync(new OperationCanceledException());
        await ThrowAfterCancellationAsync(new IOException("Aborted.", new OperationCanceledException()));
        await ThrowAfterCancellationAsync(failure);

        Assert.That((await log.FirstAsync(HandlerFailedLate)).Exception, Is.SameAs(failure));
        Assert.That(log.Has(HandlerFailed), Is.False, "A quorum cancels handlers in a healthy program.");

        async Task ThrowAfterCancellationAsync(Exception exception)
        {
            using CancellationTokenSource cancellation = new();
            using IDisposable served = node.Handle(Methods.Count, async (_, _, stop) =>
            {
                await cancellation.CancelAsync();
                await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw exception;
            });
            CallContext call = new(node.Id, node.Address, default, Methods.Count.Name, Rumor: null);
            await node.Context.Dispatcher.RunAsync(call, "1"u8.ToArray(), cancellation.Token).WaitAsync(cluster.Token);
        }
    }
}
