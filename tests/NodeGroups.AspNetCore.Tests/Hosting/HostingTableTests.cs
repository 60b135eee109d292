using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.Integration;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Each integration in each way to host it, with the node registered first and last. The application under test has
/// a data folder, which only one node can open, and an instance runs beside it.</summary>
[TestFixtureSource(nameof(Cases))]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class HostingTableTests(string name, bool isNodeFirst)
{
    private readonly Integration _integration = Array.Find(All, one => one.Name == name)!;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-");
    private readonly TestCluster _waits = TestCluster.Start();
    private IHost _running = null!;
    private int _keys;

    private static IEnumerable<TestFixtureData> Cases =>
        All.SelectMany(static one => new[] { new TestFixtureData(one.Name, true), new TestFixtureData(one.Name, false) });

    private IServiceProvider Running => _running.Services;

    [SetUp]
    public async Task StartInstanceAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(static _ => { });
        _integration.Add(builder.Services, builder);
        _running = builder.Build();
        await _running.StartAsync();
    }

    [TearDown]
    public async Task StopAsync()
    {
        _running.Dispose();
        await _waits.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Test]
    public async Task Change_before_Run_should_arrive()
    {
        using IHost host = CreateBuilder().Build();

        Func<bool> hasArrived = await ChangeEarlyAsync(host.Services);
        await host.StartAsync();

        await _waits.UntilAsync(hasArrived);
        await CheckRunningAsync(host.Services);
    }

    [Test]
    public async Task Change_without_Run_should_arrive_and_leave_no_failed_member()
    {
        Func<bool> hasArrived;
        using (IHost host = CreateBuilder().Build())
        {
            hasArrived = await ChangeEarlyAsync(host.Services);
        }

        await _waits.UntilAsync(() => hasArrived() != _integration.EndsWithItsNode && NodeOf(Running).All.View.Members.Count == 1);
        Assert.That(((Runtime.INodeInternals)NodeOf(Running)).Context.History.Losses, Is.Empty);
    }

    [Test]
    public async Task Earlier_container_should_share_the_node_of_the_host()
    {
        HostApplicationBuilder builder = CreateBuilder();
        await using ServiceProvider second = builder.Services.BuildServiceProvider();
        Func<bool> hasArrived = await ChangeEarlyAsync(second);

        using IHost host = builder.Build();
        await host.StartAsync();

        await _waits.UntilAsync(hasArrived);
        await CheckRunningAsync(host.Services);
        await ReachAsync(second, Running);
        Assert.That(NodeOf(second).Id, Is.EqualTo(NodeOf(host.Services).Id));
        if (!_integration.IsForHost)
        {
            await ReachAsync(Running, second);
        }

        await ReachAsync(second, host.Services);
    }

    [Test]
    public async Task Container_that_is_disposed_before_the_host_exists_should_not_keep_its_node_from_running()
    {
        HostApplicationBuilder builder = CreateBuilder();
        Func<bool> hasArrived;
        using (ServiceProvider second = builder.Services.BuildServiceProvider())
        {
            hasArrived = await ChangeEarlyAsync(second);
        }

        await _waits.UntilAsync(() => _integration.EndsWithItsNode || hasArrived());
        using IHost host = builder.Build();
        await host.StartAsync();

        await CheckAfterDisposalAsync(host.Services);
    }

    [Test]
    public async Task Container_that_is_disposed_while_the_host_runs_should_not_stop_its_node()
    {
        HostApplicationBuilder builder = CreateBuilder();
        using IHost host = builder.Build();
        using (ServiceProvider second = builder.Services.BuildServiceProvider())
        {
            Func<bool> hasArrived = await ChangeEarlyAsync(second);
            await host.StartAsync();
            await _waits.UntilAsync(hasArrived);
        }

        await CheckAfterDisposalAsync(host.Services);
    }

    [Test]
    public async Task Host_that_knows_only_StartAsync_should_start_the_node()
    {
        if (name == "shared configuration")
        {
            // WebHost has no builder for it, but a decorator hides the earlier step in the same way.
            HostApplicationBuilder builder = CreateBuilder();
            Decorate(builder.Services);
            using IHost decorated = builder.Build();
            await decorated.StartAsync();
            await CheckRunningAsync(decorated.Services);
            return;
        }

#pragma warning disable ASPDEPR004, ASPDEPR008 // Applications still use it.
        using IWebHost host = new WebHostBuilder().UseTestServer().ConfigureServices(services => Register(services, null)).Configure(static _ => { }).Build();
#pragma warning restore ASPDEPR004, ASPDEPR008
        await host.StartAsync();

        await CheckRunningAsync(host.Services);
    }

    [Test]
    public async Task Host_should_wait_for_a_predecessor_with_its_port_and_data_folder()
    {
        INode old = await Node.StartAsync(new NodeOptions { DataFolder = _folder.FullName });
        TaskCompletionSource waits = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = CreateBuilder();
        builder.Services.AddNodeGroups(options => options.Listen = old.Address).AddFakeLogging(logs => logs.OutputSink = line =>
        {
            if (line.Contains("may still be shutting down", StringComparison.Ordinal))
            {
                waits.TrySetResult();
            }
        });
        using IHost host = builder.Build();

        Task starting = host.StartAsync();
        await Task.WhenAny(waits.Task, starting);
        await old.DisposeAsync();
        await starting;

        await CheckRunningAsync(host.Services);
    }

    private static void Decorate(IServiceCollection services)
    {
        foreach (ServiceDescriptor service in services.Where(static one => one.ServiceType == typeof(IHostedService)).ToArray())
        {
            services[services.IndexOf(service)] = ServiceDescriptor.Singleton<IHostedService>(provider => new Decorator(
                (IHostedService)(service.ImplementationFactory?.Invoke(provider) ?? ActivatorUtilities.CreateInstance(provider, service.ImplementationType!))));
        }
    }

    private HostApplicationBuilder CreateBuilder()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        Register(builder.Services, builder);
        return builder;
    }

    private void Register(IServiceCollection services, IHostApplicationBuilder? builder)
    {
        Action[] steps =
        [
            () => services.AddNodeGroups(options =>
            {
                options.Seeds.Add(NodeOf(Running).Address);
                options.DataFolder = _folder.FullName;
            }),
            () => _integration.Add(services, builder),
        ];
        Array.ForEach(isNodeFirst ? steps : [steps[1], steps[0]], static step => step());
    }

    /// <summary>Makes a change in a container whose host has not started.</summary>
    /// <returns>The test whether the running instance has it.</returns>
    private async Task<Func<bool>> ChangeEarlyAsync(IServiceProvider services)
    {
        if (_integration.IsForHost)
        {
            await NodeOf(services).EnsureStartedAsync();
        }

        return await ChangeAsync(services, Running);
    }

    private async Task<Func<bool>> ChangeAsync(IServiceProvider from, IServiceProvider to)
    {
        string key = $"key{++_keys}";
        Func<bool> hasArrived = await _integration.ExpectAsync(to, key);
        Assert.That(hasArrived(), Is.False);
        await _integration.ChangeAsync(from, key);
        return hasArrived;
    }

    private async Task ReachAsync(IServiceProvider from, IServiceProvider to) => await _waits.UntilAsync(await ChangeAsync(from, to));

    private async Task CheckRunningAsync(IServiceProvider host)
    {
        await NodeOf(Running).All.WaitForViewAsync(view => view.Members.Count == 2 && view.Contains(NodeOf(host).Id));
        await ReachAsync(host, Running);
        await ReachAsync(Running, host);
    }

    /// <summary>FusionCache makes one cache for all containers, and the first disposal ends it, with any backplane.</summary>
    private async Task CheckAfterDisposalAsync(IServiceProvider host)
    {
        if (name != "FusionCache")
        {
            await CheckRunningAsync(host);
            return;
        }

        Assert.That(NodeOf(host).GetHealth().IsReady, Is.True);
        await Assert.ThatAsync(() => _integration.ChangeAsync(host, "key"), Throws.TypeOf<ObjectDisposedException>());
    }

    private sealed class Decorator(IHostedService inner) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => inner.StartAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => inner.StopAsync(cancellationToken);
    }
}
