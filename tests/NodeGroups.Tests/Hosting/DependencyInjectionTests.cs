using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Tests.Processes;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

internal sealed class DependencyInjectionTests
{
    [Test]
    public async Task Container_should_give_the_started_node()
    {
        ServiceCollection services = new();
        services.AddNodeGroups(options => options.Name = "alpha");
        services.AddNodeGroups(options => options.TransportFactory = new InMemoryNetwork());
        await using ServiceProvider provider = services.BuildServiceProvider();
        INode early = provider.GetRequiredService<INode>();
        Assert.That(() => early.Name, Throws.InvalidOperationException.With.Message.Contains("StartNodeAsync"));
        INode node = await provider.StartNodeAsync();
        using (Assert.EnterMultipleScope())
        {
            Assert.That(early, Is.SameAs(node));
            Assert.That(await provider.StartNodeAsync(), Is.SameAs(node));
            Assert.That(node.Name, Is.EqualTo("alpha"));
            Assert.That(provider.GetServices<IHostedService>().Count(), Is.EqualTo(1));
        }

        await provider.DisposeAsync();
        Assert.That(() => node.GetStatus(), Throws.InstanceOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Container_should_be_disposed_when_its_node_never_started()
    {
        ServiceCollection services = new();
        services.AddNodeGroups(options => options.TransportFactory = new InMemoryNetwork());
        ServiceProvider provider = services.BuildServiceProvider();
        INode node = provider.GetRequiredService<INode>();
        await provider.DisposeAsync();

        Assert.That(() => node.GetStatus(), Throws.InstanceOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Host_that_is_stopped_while_its_node_joins_should_only_dispose_its_services(
        [Values] bool sharesSettings)
    {
        OpenedNetwork network = new();
        RecordingService service = new();
        HostApplicationBuilder builder = Builder();
        if (sharesSettings)
        {
            builder.AddSharedConfiguration("Limits");
        }

        builder.Services.AddHostedService(_ => service);
        builder.Services.AddNodeGroups(options =>
        {
            options.TransportFactory = network;
            options.Seeds.Add(new NodeAddress("nobody", 1));
        });
        using IHost host = builder.Build();
        Task running = host.RunAsync();
        await network.Opened.Task.WaitAsync(TimeSpan.FromSeconds(60));
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await running.WaitAsync(TimeSpan.FromSeconds(60));

        Assert.That(service.Calls, Is.EqualTo(["dispose"]));
    }

    [Test]
    public void Wrapped_host_should_dispose_its_container()
    {
        HostApplicationBuilder builder = Builder();
        builder.Services.AddNodeGroups(options => options.TransportFactory = new InMemoryNetwork());
        IHost host = builder.Build();

        host.Dispose();

        Assert.That(host.Services.GetRequiredService<INode>, Throws.InstanceOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Host_should_run_the_node_around_services_that_take_it([Values] bool nodeIsRegisteredFirst)
    {
        HostApplicationBuilder builder = Builder();
        if (nodeIsRegisteredFirst)
        {
            builder.Services.AddNodeGroups(options => options.TransportFactory = new InMemoryNetwork());
        }

        builder.Services.AddSingleton<NodeUser>();
        builder.Services.AddHostedService(provider => provider.GetRequiredService<NodeUser>());
        if (!nodeIsRegisteredFirst)
        {
            builder.Services.AddNodeGroups(options => options.TransportFactory = new InMemoryNetwork());
        }

        using IHost host = builder.Build();
        await host.StartAsync();
        NodeUser user = host.Services.GetRequiredService<NodeUser>();
        INode node = host.Services.GetRequiredService<INode>();
        string atStart = await user.NameAtStart;
        await host.StopAsync();
        using (Assert.EnterMultipleScope())
        {
            Assert.That(atStart, Is.EqualTo(node.Name));
            Assert.That(user.AnswerAtStop, Is.EqualTo(7));
            Assert.That(node.Stopped.IsCompletedSuccessfully, Is.True);
        }
    }

    [Test]
    public void Host_should_not_start_when_its_node_cannot()
    {
        HostApplicationBuilder builder = Builder();
        builder.Services.AddNodeGroups(options => options.ClusterId = "");
        using IHost host = builder.Build();

        Assert.That(() => host.StartAsync(), Throws.InstanceOf<NodeOptionsException>());
    }

    private static HostApplicationBuilder Builder()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.ClearProviders();
        return builder;
    }

    [Test]
    public async Task Host_should_stop_without_an_error_when_a_handler_outlasts_its_time()
    {
        await using MemoryCluster cluster = new();
        Node other = await cluster.StartAsync("other");
        using FakeLoggers logs = new();
        TaskCompletionSource runs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Builder();
        builder.Services.AddNodeGroups(options =>
        {
            options.TransportFactory = cluster.Network;
            options.LoggerFactory = logs;
            options.Seeds.Add(other.Address);
            options.Handle(Methods.Echo, async (value, _, token) =>
            {
                runs.SetResult();
                await Task.Delay(Timeout.Infinite, token);
                return value;
            });
        });
        using IHost host = builder.Build();
        await host.StartAsync(cluster.Token);
        INode node = host.Services.GetRequiredService<INode>();
        Node running = (Node)host.Services.GetRequiredService<NodeStarter>().Running;
        Task<int> call = node.CallAsync(node.Address, Methods.Echo, 1, null, cluster.Token).AsTask();
        await runs.Task.WaitAsync(cluster.Token);
        await other.All.WaitForMembersAsync(2, cluster.Token);
        Task<Member[]> failed = SpawnFixture.WatchFailuresAsync(other, cluster.Token);

        // A timeout that expires before the node's shutdown has started causes another warning.
        using CancellationTokenSource isOver = new();
        Task stopping = host.StopAsync(isOver.Token);
        await other.All.WaitForViewAsync(view => !view.Contains(node.Id), cluster.Token);
        await isOver.CancelAsync();
        await stopping;
        await ((IAsyncDisposable)host).DisposeAsync();
        Assert.That(node.Stopped.IsCompletedSuccessfully);
        Assert.That(async () => await call, Throws.Exception);
        Assert.That(await failed, Is.Empty, "it has left");
        await running.FlushLogAsync();
        Assert.That(logs.Warnings, Has.Some.Contains(
            "A shutdown step timed out: waiting for running handlers. The shutdown will continue without waiting"));
    }

    [Test]
    public async Task Disposed_container_should_cancel_a_start_that_cannot_join()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        ServiceCollection services = new();
        services.AddNodeGroups(options =>
        {
            options.TransportFactory = new InMemoryNetwork();
            options.Seeds.Add(new NodeAddress("nobody", 1));
            options.JoinTimeout = TimeSpan.FromHours(1);
        });
        ServiceProvider provider = services.BuildServiceProvider();
        Task<INode> starting = provider.StartNodeAsync(safety.Token);
        await provider.DisposeAsync().AsTask().WaitAsync(safety.Token);
        Assert.That(async () => await starting, Throws.InstanceOf<OperationCanceledException>());
    }

    /// <summary>An ordinary background service that takes the node in its constructor.</summary>
    private sealed class NodeUser(INode node) : BackgroundService
    {
        private readonly TaskCompletionSource<string> _name = new();

        public Task<string> NameAtStart => _name.Task;

        public int AnswerAtStop { get; private set; }

        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            using IDisposable served = node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
            AnswerAtStop = await node.CallAsync(node.Address, Methods.Echo, 7, null, cancellationToken);
            await base.StopAsync(cancellationToken);
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            _name.TrySetResult(node.Name);
            return Task.CompletedTask;
        }
    }

    /// <summary>A network that reports when a node has opened its transport.</summary>
    private sealed class OpenedNetwork : ITransportFactory
    {
        private readonly InMemoryNetwork _inner = new();

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask<ITransport> OpenAsync(
            TransportContext context, CancellationToken cancellationToken = default)
        {
            ITransport transport = await _inner.OpenAsync(context, cancellationToken);
            Opened.TrySetResult();
            return transport;
        }
    }

    private sealed class RecordingService : IHostedService, IAsyncDisposable
    {
        public List<string> Calls { get; } = [];

        public Task StartAsync(CancellationToken cancellationToken) => RecordAsync("start");

        public Task StopAsync(CancellationToken cancellationToken) => RecordAsync("stop");

        public ValueTask DisposeAsync() => new(RecordAsync("dispose"));

        private Task RecordAsync(string call)
        {
            Calls.Add(call);
            return Task.CompletedTask;
        }
    }
}
