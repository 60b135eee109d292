using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Tests.Owners;

/// <summary>Work on a key that throws or hangs after it was cancelled.</summary>
internal sealed class StoppingWorkTests
{
    private const int StopForced = 1004;
    private const int NoTimeToStop = 1073;
    private const int FailedToStop = 1754;

    [Test]
    public async Task Hosted_service_that_throws_while_it_stops_should_be_logged()
    {
        WaitingTimes time = new();
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services
            .AddNodeGroups(options => options.TimeProvider = time)
            .AddSingleton(started)
            .AddHostedServiceOnOne<FailingAtStop>("job"));
        await host.StartAsync();
        await time.TakeOverKeysAsync();
        await started.Task.OrTimeoutAsync();

        await host.StopAsync();

        Assert.That((await log.FirstAsync(FailedToStop)).Exception, Is.TypeOf<IOException>());
    }

    [Test]
    public async Task Work_that_ignores_its_token_should_hold_its_caller_for_the_time_of_a_hand_over()
    {
        WaitingTimes time = new();
        OwnerOptions owner = new() { HandOverTimeout = TimeSpan.FromSeconds(7) };
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.TimeProvider = time);
        using CancellationTokenSource stop = new();
        Task running = await HangAsync(node, time, owner, stop.Token);

        await stop.CancelAsync();

        // One timer is for the caller, and the other for the warning.
        await time.WhenTimerAsync(owner.HandOverTimeout);
        await time.WhenTimerAsync(owner.HandOverTimeout);
        time.Advance(owner.HandOverTimeout);
        await Assert.ThatAsync(running.OrTimeoutAsync, Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Work_that_ignores_its_token_should_neither_hold_nor_be_blamed_for_an_overdue_stop()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services.AddNodeGroups(options => options.TimeProvider = time));
        await host.StartAsync();
        _ = await HangAsync(host.GetNode(), time, new OwnerOptions(), CancellationToken.None);

        await host.StopAsync(LoneHost.Overdue);

        await host.GetNode().Stopped.OrTimeoutAsync();
        Assert.That((await log.FirstAsync(NoTimeToStop)).Message, Does.Contain("before the node began to shut down"));
        Assert.That(log.Has(StopForced), Is.False);
    }

    [Test]
    public async Task Work_that_uses_up_the_time_of_the_stop_should_be_named()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        using CancellationTokenSource over = new();
        using IHost host = LoneHost.Create(log, services => services.AddNodeGroups(options => options.TimeProvider = time));
        await host.StartAsync();
        OwnerOptions owner = new() { HandOverTimeout = TimeSpan.FromSeconds(7) };
        _ = await HangAsync(host.GetNode(), time, owner, CancellationToken.None);

        Task stopping = host.StopAsync(over.Token);
        await time.WhenTimerAsync(owner.HandOverTimeout);
        await over.CancelAsync();
        await stopping.OrTimeoutAsync();

        Assert.That((await log.FirstAsync(StopForced)).Message, Does.Contain("stopping jobs"));
    }

    /// <summary>Starts work that never ends.</summary>
    /// <returns>The task of <see cref="OwnerExtensions.RunOnOneAsync"/>.</returns>
    private static async Task<Task> HangAsync(Node node, WaitingTimes time, OwnerOptions options, CancellationToken stop)
    {
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task running = node.RunOnOneAsync("job", WorkAsync, options, stop);
        await time.TakeOverKeysAsync();
        await started.Task.OrTimeoutAsync();
        return running;

        Task WorkAsync(CancellationToken ignored)
        {
            started.SetResult();
            return new TaskCompletionSource().Task;
        }
    }

    private sealed class FailingAtStop(TaskCompletionSource started) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            started.SetResult();
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException("The last batch was not saved.");
        }
    }

    [Test]
    public async Task Job_that_throws_should_be_logged_with_its_exception()
    {
        IOException failure = new();
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node =
            await cluster.StartAsync("node", options => (options.TimeProvider, options.LoggerFactory) = (time, log));

        Task running = node.RunOnOneAsync("job", _ => Task.FromException(failure));
        await time.TakeOverKeysAsync();

        Assert.That((await log.FirstAsync(1753)).Exception, Is.SameAs(failure));
        await node.DisposeAsync();
        await running.OrTimeoutAsync();
    }
}
