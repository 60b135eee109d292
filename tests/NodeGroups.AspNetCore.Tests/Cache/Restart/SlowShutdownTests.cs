using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Conventions.Tests;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The application's code uses up the host's <c>ShutdownTimeout</c> before the entries are saved.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class SlowShutdownTests
{
    public enum Delay
    {
        /// <summary>A hosted service uses up the timeout before the node's shutdown starts, as Kestrel does.</summary>
        HostedService,

        /// <summary>The timeout expires during the node's shutdown.</summary>
        OnRemoved,
    }

    [Test]
    public Task Program_that_exits_without_disposing_its_host_should_save_the_entries(
        [Values] Delay delay, [Values(1, 3)] int instances) =>
        TestCluster.RunAsync(1, (delay, instances), static async (cluster, state) =>
        {
            RestartFarm farm = new(cluster);
            TestHost slow = await StartWithSlowInstanceAsync(farm, state.Item1, state.Item2);
            slow.Get<IHostApplicationLifetime>().ApplicationStopped.Register(() => cluster.Kill(slow));

            await farm.StopAllAsync();

            await farm.ExpectAtStartAsync("tea");
        });

    [Test]
    [Category("Slow")]
    public async Task Open_response_should_not_end_the_wait_for_the_saved_entries([Values] bool wrapsClock)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("nodegroups-restart");
        try
        {
            await using WebApplication app = BuildWithEventStream(folder, wrapsClock);
            await app.StartAsync();
            await app.Services.GetRequiredService<IDistributedCache>().SetStringAsync(Basket, "tea");
            using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false });
            await using Stream events = await browser.GetStreamAsync(new Uri(app.Urls.Single()));

            app.Lifetime.StopApplication();
            await app.WaitForShutdownAsync();

            FileInfo[] saved = folder.GetFiles(Path.GetFileName(SavedFile), SearchOption.AllDirectories);
            Assert.That(saved, Has.One.Property(nameof(FileInfo.Length)).Positive);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Test]
    public async Task Host_with_a_fake_clock_should_stop_waiting_when_its_token_is_cancelled()
    {
        TaskCompletionSource removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(options =>
        {
            options.TimeProvider = new FakeTimeProvider();
            options.TransportFactory = new InMemoryNetwork();
            AddSlowService(options, removed.Task);
        });
        using IHost host = builder.Build();
        await host.StartAsync();
        INode node = host.Services.GetRequiredService<INode>();
        await node.All.ActivateServiceAsync("slow");
        try
        {
            // The node's limit for OnRemoved never expires on this clock.
            await host.StopAsync(new CancellationToken(canceled: true)).WaitAsync(TimeSpan.FromMinutes(1));

            Assert.That(node.Stopped.IsCompleted, Is.False);
        }
        finally
        {
            removed.SetResult();
        }
    }

    [Test]
    public Task Handler_that_stops_its_own_host_should_still_reply() => TestCluster.RunAsync(1, static async cluster =>
    {
        RpcMethod<int, int> stop = RpcMethod.Create<int, int>("stop");
        TestHost caller = await cluster.StartAsync("caller");
        TestHost stopped = await cluster.StartAsync("stopped");
        IHost host = stopped.Get<IHost>();
        stopped.Node.Handle(stop, async (number, _, _) =>
        {
            await host.StopAsync(new CancellationToken(canceled: true));
            return number;
        });

        Assert.That(await caller.Node.CallAsync(stopped.Address, stop, 7), Is.EqualTo(7));
    });

    /// <summary>By default, Compose kills a process after 10 seconds, and Kubernetes after 30.</summary>
    [Test]
    public Task Kill_during_the_shutdown_should_name_the_settings_for_the_grace_period(
        [Values] Delay delay, [Values(1, 3)] int instances, [Values(10, 29.9)] double graceSeconds) =>
        TestCluster.RunAsync(1, (delay, instances, graceSeconds), static async (cluster, state) =>
        {
            RestartFarm farm = new(cluster);
            TestHost slow = await StartWithSlowInstanceAsync(farm, state.Item1, state.Item2);
            Task stopping = farm.StopAllAsync();
            await cluster.DelayAsync(Seconds(state.Item3));
            cluster.Kill(slow);
            await stopping;

            await farm.ExpectAtStartAsync(basket: null);

            Assert.That(
                await farm.TakeLogAsync(),
                Has.One.Match($"{NotLoaded}.*stop_grace_period.*terminationGracePeriodSeconds"));
        });

    [Test]
    public void Guide_should_name_the_settings_for_the_grace_period()
    {
        string section = Repository.Read("docs/distributed-cache.md").Split("\n## ")
            .Single(static text => text.StartsWith("Keep the entries through a restart", StringComparison.Ordinal));

        Assert.That(section, Does.Contain("stop_grace_period").And.Contain("terminationGracePeriodSeconds"));
    }

    /// <returns>The only instance whose shutdown is slow.</returns>
    private static async Task<TestHost> StartWithSlowInstanceAsync(RestartFarm farm, Delay delay, int instances)
    {
        farm.Configure = delay == Delay.HostedService
            ? static services => services.AddHostedService(static _ => new EndlessService())
            : static services => services.AddNodeGroups(
                static options => AddSlowService(options, new TaskCompletionSource().Task));
        TestHost slow = await farm.StartWithEntriesAsync();
        await Cache(slow).RemoveAsync(Ticket);
        if (delay == Delay.OnRemoved)
        {
            await slow.Get<INode>().Local.ActivateServiceAsync("slow");
        }

        farm.Configure = null;
        for (int i = 1; i < instances; i++)
        {
            await farm.StartAsync();
        }

        return slow;
    }

    private static void AddSlowService(NodeOptions options, Task removed) =>
        options.Services.Add("slow", (context, _) =>
        {
            context.OnRemoved(() => new ValueTask(removed));
            return ValueTask.CompletedTask;
        });

    private static WebApplication BuildWithEventStream(DirectoryInfo seedsFolder, bool wrapsClock)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromMilliseconds(1))
            .AddSingleton<IDataProtectionProvider>(new EphemeralDataProtectionProvider())
            .AddNodeGroupsDistributedCache(static cache => cache.KeepOnDiskFor = TimeSpan.FromHours(1))
            .AddNodeGroups(node =>
            {
                node.SeedsFolder = seedsFolder.FullName;
                node.TimeProvider = wrapsClock ? new WrappedClock() : TimeProvider.System;
            });
        WebApplication app = builder.Build();
        app.MapGet("/", static async (HttpContext context) =>
        {
            await context.Response.WriteAsync("data: open\n\n", context.RequestAborted);
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });
        return app;
    }

    /// <summary>A clock of the application that has the system's timestamps and timers.</summary>
    private sealed class WrappedClock : TimeProvider;

    private sealed class EndlessService : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task StopAsync(CancellationToken cancellationToken) =>
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
