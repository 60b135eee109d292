using System.Threading.Channels;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Services;

/// <summary>What the log says about a service or a schedule whose code throws or hangs.</summary>
internal sealed class ServiceFailureLogTests
{
    private const int ActivationFailed = 1113;
    private const int RemovalFailed = 1114;
    private const int HandlersContinue = 1120;
    private const int CallbackFailed = 1123;
    private const int RunFailed = 1130;
    private const int HandlerFailed = 1300;

    [Test]
    public async Task Set_up_should_log_its_own_cancellation()
    {
        TaskCanceledException failure = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, new WaitingTimes(), log);
        node.Catalogue.Offer("test", (_, _) => throw failure);

        await node.All.ActivateServiceAsync("test", default, cluster.Token);

        Assert.That((await log.FirstAsync(ActivationFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Clean_up_that_throws_should_be_logged()
    {
        IOException failure = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, new WaitingTimes(), log);
        await ActivateAsync(node, context => context.OnRemoved(() => ValueTask.FromException(failure)));

        await node.All.RemoveServiceAsync("test", cluster.Token);

        Assert.That((await log.FirstAsync(RemovalFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Clean_up_that_hangs_should_be_logged()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, time, log);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await ActivateAsync(node, context => context.OnRemoved(() => HangAsync(started)));
        Task removing = node.All.RemoveServiceAsync("test", cluster.Token).AsTask();
        await started.Task.WaitAsync(cluster.Token);

        time.Advance(ServiceHost.RemovalTimeout);

        await removing;
        Assert.That((await log.FirstAsync(RemovalFailed)).Exception, Is.TypeOf<TimeoutException>());
    }

    [Test]
    public async Task Handler_that_hangs_should_be_logged_and_not_hold_the_removal()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, time, log);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await ActivateAsync(node, context => context.Handle(Methods.Echo, async (number, _, _) =>
        {
            await HangAsync(started);
            return number;
        }));
        await node.All.GossipCallAsync(Methods.Echo, 1);
        await started.Task.WaitAsync(cluster.Token);
        time.SkipTimers();
        Task removing = node.All.RemoveServiceAsync("test", cluster.Token).AsTask();

        await time.WhenTimerAsync(ServiceHost.HandlersTimeout);
        time.Advance(ServiceHost.HandlersTimeout);

        await removing;
        Assert.That((await log.FirstAsync(HandlersContinue)).Message, Does.Contain("test"));
    }

    [Test]
    public async Task Abort_should_cancel_a_set_up()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, new WaitingTimes(), log);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", (_, stop) =>
        {
            stop.Register(cancelled.SetResult);
            return HangAsync(started);
        });
        Task activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await started.Task.WaitAsync(cluster.Token);

        node.Abort();

        await cancelled.Task.WaitAsync(cluster.Token);
        await activating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [Test]
    public async Task Scheduled_run_without_a_handler_should_be_logged()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, time, log);
        await node.All.ScheduleAsync(TimeSpan.FromSeconds(1), Methods.Echo, 1, cluster.Token);

        time.Advance(TimeSpan.FromSeconds(1));

        Assert.That((await log.FirstAsync(RunFailed)).Message, Does.Contain("no handler"));
    }

    [Test]
    public async Task Set_up_should_log_its_exception_after_it_was_abandoned()
    {
        IOException failure = new();
        Channel<string> lines = Channel.CreateUnbounded<string>();
        using FakeLoggers logs = new(line => lines.Writer.TryWrite(line));
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = logs);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", async (_, stop) =>
        {
            started.SetResult();
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw failure;
        });
        Task activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await started.Task.WaitAsync(cluster.Token);

        await node.All.RemoveServiceAsync("test", cluster.Token);

        await activating;
        await lines.Reader.ReadAllAsync(cluster.Token)
            .FirstAsync(_ => logs.Lines.GetSnapshot().Any(line => line.Exception == failure));
        int eventId = logs.Lines.GetSnapshot().Single(line => line.Exception == failure).Id.Id;
        Assert.That(eventId, Is.EqualTo(ActivationFailed));
    }

    [Test]
    public async Task Set_up_should_log_the_exception_of_its_cancellation_callback()
    {
        IOException failure = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, new WaitingTimes(), log);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", (_, stop) =>
        {
            stop.Register(() => throw failure);
            return HangAsync(started);
        });
        Task activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await started.Task.WaitAsync(cluster.Token);

        await node.All.RemoveServiceAsync("test", cluster.Token);

        await activating;
        Assert.That((await log.FirstAsync(CallbackFailed)).Exception?.GetBaseException(), Is.SameAs(failure));
    }

    [Test]
    public async Task Scheduled_run_should_log_the_exception_of_its_handler()
    {
        IOException failure = new();
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, time, log);
        node.Handle(Methods.Echo, (_, _, _) => ValueTask.FromException<int>(failure));
        await node.All.ScheduleAsync(TimeSpan.FromSeconds(1), Methods.Echo, 1, cluster.Token);

        time.Advance(TimeSpan.FromSeconds(1));

        Assert.That((await log.FirstAsync(HandlerFailed)).Exception, Is.SameAs(failure));
    }

    private static Task<Node> StartAsync(MemoryCluster cluster, WaitingTimes time, AwaitedLog log) =>
        cluster.StartAsync("node", options => (options.TimeProvider, options.LoggerFactory) = (time, log));

    private static async Task ActivateAsync(Node node, Action<ServiceContext> setUp)
    {
        node.Catalogue.Offer("test", (context, _) =>
        {
            setUp(context);
            return ValueTask.CompletedTask;
        });
        await node.All.ActivateServiceAsync("test");
    }

    private static ValueTask HangAsync(TaskCompletionSource started)
    {
        started.SetResult();
        return new ValueTask(new TaskCompletionSource().Task);
    }
}
