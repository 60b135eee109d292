using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;
using NodeGroups.Testing;
using NodeGroups.Values;
using static NodeGroups.AspNetCore.Tests.Integration;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A node that something other than its host starts, and the node of a job.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class EarlyStartTests
{
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    private readonly InMemoryNetwork _network = new();
    private readonly NodeAddress _seed = new("seed", 7400);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-");

    private string ReadyFile => Path.Combine(_folder.FullName, "ready");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task Node_that_a_send_has_started_should_serve_no_handler_and_write_no_ready_file_before_its_host()
    {
        await using INode seed = await StartSeedAsync();
        TaskCompletionSource<int> gossiped = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Build(static services => services.AddSignalR().AddNodeGroups(), options =>
        {
            options.ReadyFile = ReadyFile;
            options.Handle(s_echo, (number, call, _) => ValueTask.FromResult(call.IsGossip && gossiped.TrySetResult(number) ? 0 : number));
        });

        await SendAsync(host, "seeding");
        await seed.All.GossipCallAsync(s_echo, 7);
        CallFailedException? refusal = Assert.ThrowsAsync<CallFailedException>(() => seed.CallAsync(NodeOf(host.Services).Address, s_echo, 1).AsTask());
        Assert.That((refusal!.Error.Reason, File.Exists(ReadyFile), gossiped.Task.IsCompleted), Is.EqualTo((CallResult.Busy, false, false)));

        await host.StartAsync();
        Assert.That(await seed.CallAsync(NodeOf(host.Services).Address, s_echo, 1), Is.EqualTo(1));
        Assert.That((await gossiped.Task, File.Exists(ReadyFile)), Is.EqualTo((7, true)));
    }

    [Test]
    [Category("Slow")]
    public async Task First_use_should_throw_if_the_start_fails_and_the_host_should_try_again([Values] bool isCache)
    {
        using IHost host = Build(
            static services => services.AddNodeGroupsDistributedCache().AddSignalR().AddNodeGroups(),
            static options => options.JoinTimeout = TimeSpan.FromSeconds(2));
        IDistributedCache cache = host.Services.GetRequiredService<IDistributedCache>();

        await Assert.ThatAsync(() => isCache ? cache.GetAsync("key") : SendAsync(host, "lost"), Throws.TypeOf<JoinFailedException>());
        await using INode seed = await StartSeedAsync();
        await host.StartAsync();

        await SendAsync(host, "later");
        Assert.That(await cache.GetAsync("key"), Is.Null);
    }

    [Test]
    public async Task Token_of_a_send_should_end_only_its_own_wait()
    {
        using IHost host = Build(static _ => { }, static _ => { });
        using CancellationTokenSource impatient = new();
        Task first = NodeOf(host.Services).EnsureStartedAsync(impatient.Token);
        Task second = NodeOf(host.Services).EnsureStartedAsync();

        await impatient.CancelAsync();
        await Assert.ThatAsync(() => first, Throws.InstanceOf<OperationCanceledException>());
        await using INode seed = await StartSeedAsync();

        await second;
    }

    [Test]
    public void Resolving_a_cache_or_mapping_a_hub_should_start_no_node()
    {
        using IHost host = Build(static services => services.AddNodeGroupsDistributedCache().AddSignalR().AddNodeGroups(), static _ => { });

        host.Services.GetRequiredService<IDistributedCache>();
        host.Services.GetRequiredService<HubConnectionHandler<Hub>>();

        Assert.That(host.Services.GetRequiredService<NodeStarter>().Current, Is.Null);
    }

    [Test]
    public async Task Job_with_the_settings_of_a_running_instance_should_reach_it_and_take_nothing_of_it([Values] bool hasFolder)
    {
        string key = ClusterSecurity.CreateKey();
        NodeAddress listen = NodeAddress.Loopback();
        await using TestCluster waits = TestCluster.Start();
        using IHost running = BuildWithProductionSettings();
        await running.StartAsync();
        listen = NodeOf(running.Services).Address;
        Integration hybrid = Array.Find(All, static one => one.Name == "HybridCache")!;
        Func<bool> hasArrived = await hybrid.ExpectAsync(running.Services, "price");

        using (IHost job = BuildWithProductionSettings())
        {
            await hybrid.ChangeAsync(job.Services, "price");
        }

        await waits.UntilAsync(hasArrived);
        Assert.That(File.Exists(ReadyFile), Is.True);

        IHost BuildWithProductionSettings()
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddHybridCache().AddNodeGroups();
            builder.Services.AddNodeGroups(options =>
            {
                options.Security = ClusterSecurity.FromKey(key);
                options.Listen = listen;
                options.Advertise = listen;
                options.DataFolder = Path.Combine(_folder.FullName, "data");
                options.ReadyFile = ReadyFile;
                options.MinimumMembers = listen.Port == 0 ? 1 : 3;
                options.SeedsFolder = hasFolder ? Path.Combine(_folder.FullName, "seeds") : null;
                if (!hasFolder && listen.Port != 0)
                {
                    options.Seeds.Add(listen);
                }
            });
            return builder.Build();
        }
    }

    [Test]
    public async Task Job_that_needs_its_node_should_reach_the_instance_that_has_its_port_but_not_run_its_host(
        [Values("hub", "distributed cache")] string name, [Values] bool hasFolder)
    {
        NodeAddress listen = NodeAddress.Loopback();
        await using TestCluster waits = TestCluster.Start();
        using IHost running = BuildWithProductionSettings();
        await running.StartAsync();
        listen = NodeOf(running.Services).Address;
        Integration integration = Array.Find(All, one => one.Name == name)!;
        Func<bool> hasArrived = await integration.ExpectAsync(running.Services, "price");
        using IHost job = BuildWithProductionSettings();

        await integration.ChangeAsync(job.Services, "price");

        await waits.UntilAsync(hasArrived);
        CallFailedException? refusal = Assert.ThrowsAsync<CallFailedException>(
            () => NodeOf(running.Services).CallAsync(NodeOf(job.Services).Address, s_echo, 1).AsTask());
        Assert.That(refusal!.Error.Reason, Is.EqualTo(CallResult.Busy));
        await Assert.ThatAsync(() => job.StartAsync(), Throws.TypeOf(hasFolder ? typeof(DataFolderException) : typeof(TransportException)));

        IHost BuildWithProductionSettings()
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddNodeGroupsDistributedCache().AddSignalR().AddNodeGroups();
            builder.Services.AddNodeGroups(options =>
            {
                options.Listen = listen;
                options.DataFolder = hasFolder ? Path.Combine(_folder.FullName, "data") : null;
                options.Handle(s_echo, static (number, _, _) => ValueTask.FromResult(number));
                if (listen.Port != 0)
                {
                    options.Seeds.Add(listen);
                    options.JoinTimeout = TimeSpan.FromSeconds(1);
                }
            });
            return builder.Build();
        }
    }

    [Test]
    [Category("Slow")]
    public async Task Job_should_warn_only_if_it_has_a_change_and_finds_no_instance([Values] bool hasChange)
    {
        IHost job = Build(static services => services.AddFakeLogging().AddHybridCache().AddNodeGroups(), static _ => { });
        Microsoft.Extensions.Logging.Testing.FakeLogCollector log = job.Services.GetFakeLogCollector();
        HybridCache cache = job.Services.GetRequiredService<HybridCache>();
        await cache.GetOrCreateAsync("read", static _ => ValueTask.FromResult(1));
        if (hasChange)
        {
            await cache.RemoveAsync("price");
        }

        job.Dispose();

        Assert.That(log.GetSnapshot().Select(static line => line.Id.Id).Intersect([1000, 1063, 1904]), Is.EqualTo(hasChange ? [1000, 1063, 1904] : Array.Empty<int>()));
    }

    [Test]
    public async Task Node_that_an_earlier_container_has_started_should_write_to_the_log_of_the_host([Values] bool isDisposed)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddFakeLogging().AddNodeGroups(options => options.TransportFactory = _network);
        await using ServiceProvider earlier = builder.Services.BuildServiceProvider();
        await NodeOf(earlier).EnsureStartedAsync();
        using IHost host = builder.Build();
        if (isDisposed)
        {
            await earlier.DisposeAsync();
        }

        await host.StartAsync();
        Node node = host.Services.GetRequiredService<NodeStarter>().Shared.Running;
        await host.StopAsync();
        await node.FlushLogAsync();

        Assert.That(host.Services.GetFakeLogCollector().GetSnapshot().Select(static line => line.Id.Id), Has.Member(1003));
    }

    [Test]
    public async Task Containers_without_a_host_should_each_have_a_node()
    {
        IServiceCollection services = new ServiceCollection().AddNodeGroups(options => options.TransportFactory = _network);
        using ServiceProvider one = services.BuildServiceProvider();
        using ServiceProvider other = services.BuildServiceProvider();

        Assert.That((await one.StartNodeAsync()).Id, Is.Not.EqualTo((await other.StartNodeAsync()).Id));
    }

    private static Task SendAsync(IHost host, string method) => host.Services.GetRequiredService<IHubContext<Hub>>().Clients.All.SendAsync(method);

    private ValueTask<Node> StartSeedAsync() => Node.StartAsync(new NodeOptions { TransportFactory = _network, Listen = _seed });

    private IHost Build(Action<IServiceCollection> add, Action<NodeOptions> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        add(builder.Services);
        builder.Services.AddNodeGroups(configure).AddNodeGroups(options =>
        {
            options.TransportFactory = _network;
            options.Seeds.Add(_seed);
        });
        return builder.Build();
    }
}
