using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>Subscribers that throw, or that still run when their node stops.</summary>
internal sealed class SubscriberFaultTests
{
    private const int MessageFailed = 1220;
    private const int LossFailed = 1221;
    private const int LeftOut = 1223;
    private const int Abandoned = 1225;
    private const int NoTimeToStop = 1073;

    /// <summary>A time-out of <see cref="HttpClient"/> is such an exception.</summary>
    [Test]
    public async Task Subscriber_should_log_its_own_cancellation()
    {
        TaskCanceledException failure = new();
        using AwaitedLog log = new();

        using IHost host = await RunAsync(log, _ => Task.FromException(failure));

        Assert.That((await log.FirstAsync(MessageFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Subscriber_should_log_the_exception_of_OnLoss_and_count_suppressed_exceptions()
    {
        IOException failure = new();
        FakeTimeProvider time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node =
            await cluster.StartAsync("node", options => (options.TimeProvider, options.LoggerFactory) = (time, log));
        SubscriberDiagnostics diagnostics = new(node.Context, "numbers", typeof(INode));

        for (int i = 0; i < 13; i++)
        {
            diagnostics.OnLossFailed(failure);
        }

        time.Advance(TimeSpan.FromSeconds(2));

        Assert.That((await log.FirstAsync(LossFailed)).Exception, Is.SameAs(failure));
        Assert.That((await log.FirstAsync(LeftOut)).Message, Does.Contain(" 3 "));
    }

    [Test]
    public async Task Subscriber_should_log_a_failure_during_the_stop()
    {
        IOException failure = new();
        using AwaitedLog log = new();
        using IHost host = await RunAsync(log, async stop =>
        {
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw failure;
        });

        await host.StopAsync();

        Assert.That((await log.FirstAsync(MessageFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Subscriber_that_ignores_its_token_should_neither_hold_nor_be_blamed_for_an_overdue_stop()
    {
        using AwaitedLog log = new();
        using IHost host = await RunAsync(log, static _ => new TaskCompletionSource().Task);

        await host.StopAsync(LoneHost.Overdue);

        await host.GetNode().Stopped.OrTimeoutAsync();
        Assert.That((await log.FirstAsync(NoTimeToStop)).Message, Does.Contain("before the node began to shut down"));
    }

    [Test]
    public async Task Abort_should_cancel_a_subscriber()
    {
        TaskCompletionSource<Task> cancellation = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AwaitedLog log = new();
        using IHost host = await RunAsync(log, stop =>
        {
            cancellation.SetResult(Task.Delay(Timeout.Infinite, stop));
            return cancellation.Task.Unwrap();
        });

        host.GetNode().Abort();

        await Assert.ThatAsync(
            () => cancellation.Task.Unwrap().OrTimeoutAsync(), Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Subscriber_should_not_hold_the_stop_of_an_application_that_has_never_started()
    {
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, static services => services.AddNodeGroupsSubscriber(
            Methods.Numbers, static (INode _, Rumor<int> _, CancellationToken _) => Task.CompletedTask));
        INode node = await host.Services.StartNodeAsync();

        await node.DisposeAsync();

        await host.GetNode().FlushLogAsync();
        Assert.That(log.Has(Abandoned), Is.False);
    }

    /// <summary>Starts a host, and returns when its subscriber has been called.</summary>
    private static async Task<IHost> RunAsync(AwaitedLog log, Func<CancellationToken, Task> receive)
    {
        TaskCompletionSource called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IHost host = LoneHost.Create(log, services => services.AddNodeGroupsSubscriber(
            Methods.Numbers,
            (INode _, Rumor<int> _, CancellationToken stop) =>
            {
                Task receiving = receive(stop);
                called.SetResult();
                return receiving;
            }));
        await host.StartAsync();
        await host.GetNode().All.GossipAsync(Methods.Numbers, 1);
        await called.Task.OrTimeoutAsync();
        return host;
    }
}
