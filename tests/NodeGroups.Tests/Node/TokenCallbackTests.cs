using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>Callbacks that the application has registered on a token of the node, and that throw when it is
/// cancelled.</summary>
internal sealed class TokenCallbackTests
{
    private const int StopFailed = 1005;
    private const int WorkFailedToStop = 1754;

    [Test]
    public async Task Callback_of_a_subscriber_should_be_logged_and_the_stop_should_continue([Values] bool isAborted)
    {
        Callback callback = new();
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services.AddNodeGroupsSubscriber(
            Methods.Numbers, (INode _, Rumor<int> _, CancellationToken stop) => callback.RunAsync(stop)));
        await host.StartAsync();
        Node node = host.GetNode();
        await node.All.GossipAsync(Methods.Numbers, 1);
        await callback.Registered;
        Task watching = node.All.WatchAsync().CountAsync().AsTask();

        if (isAborted)
        {
            node.Abort();
        }
        else
        {
            await host.StopAsync();
        }

        await Task.WhenAll(watching, node.Stopped).OrTimeoutAsync();
        callback.AssertIsIn(await log.FirstAsync(StopFailed));
    }

    [Test]
    public async Task Callback_of_work_on_a_key_should_be_logged()
    {
        Callback callback = new();
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node =
            await cluster.StartAsync("node", options => (options.TimeProvider, options.LoggerFactory) = (time, log));
        Task running = node.RunOnOneAsync("job", callback.RunAsync);
        await time.TakeOverKeysAsync();
        await callback.Registered;

        await node.DisposeAsync();

        await running.OrTimeoutAsync();
        callback.AssertIsIn(await log.FirstAsync(WorkFailedToStop));
    }

    [Test]
    public async Task Callback_of_a_hosted_service_on_one_node_should_be_logged_when_its_stop_is_overdue()
    {
        Callback callback = new();
        WaitingTimes time = new();
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services
            .AddNodeGroups(options => options.TimeProvider = time)
            .AddSingleton(callback)
            .AddHostedServiceOnOne<SlowService>("job"));
        await host.StartAsync();
        await time.TakeOverKeysAsync();
        await callback.ServiceStarted.Task.OrTimeoutAsync();
        using CancellationTokenSource overdue = new();
        Task stopping = host.StopAsync(overdue.Token);
        await callback.Registered;

        await overdue.CancelAsync();

        await stopping.OrTimeoutAsync();
        callback.AssertIsIn(await log.FirstAsync(WorkFailedToStop));
    }

    private sealed class Callback
    {
        private readonly IOException _failure = new();
        private readonly TaskCompletionSource _registered = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource ServiceStarted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Registered => _registered.Task.OrTimeoutAsync();

        /// <summary>Ends when the callback runs.</summary>
        public Task RunAsync(CancellationToken stop)
        {
            TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
            stop.Register(() =>
            {
                cancelled.SetResult();
                throw _failure;
            });
            _registered.SetResult();
            return cancelled.Task;
        }

        public void AssertIsIn(AwaitedLog.Line line) =>
            Assert.That(line.Exception?.GetBaseException(), Is.SameAs(_failure));
    }

    private sealed class SlowService(Callback callback) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            callback.ServiceStarted.SetResult();
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => callback.RunAsync(cancellationToken);
    }
}
