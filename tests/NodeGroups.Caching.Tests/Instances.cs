using System.Diagnostics.Metrics;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Caching.Tests;

/// <summary>The instances of one test: hosts with a real node and a real cache.</summary>
internal sealed class Instances(Action<IServiceCollection> addCache) : IAsyncDisposable
{
    private readonly InMemoryNetwork _network = new();
    private readonly List<Instance> _all = [];

    public Instances(Framework framework, SecondLevel? level = null)
        : this(services =>
        {
            services.AddCache(framework, invalidatesOnSet: level is not null);
            if (level is not null)
            {
                services.AddSingleton<IDistributedCache>(level);
            }
        })
    {
    }

    public GroupOptions GroupDefaults { get; init; } = new();

    /// <summary>Builds an instance that will join the first one.</summary>
    public Instance Create()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddFakeLogging();
        builder.Services.AddSingleton<IMemoryCache, WatchedMemory>();
        addCache(builder.Services);
        NodeAddress[] seeds = [.. _all.Take(1).Select(static first => first.Node.Address)];
        builder.Services.AddNodeGroups(options =>
        {
            (options.TransportFactory, options.GroupDefaults) = (_network, GroupDefaults);
            Array.ForEach(seeds, options.Seeds.Add);
        });
        _all.Add(new Instance(builder.Build()));
        return _all[^1];
    }

    public async Task<Instance> StartAsync()
    {
        Instance instance = Create();
        await instance.Host.StartAsync();
        await _all[0].Node.All.WaitForMembersAsync(_all.Count);
        return instance;
    }

    public async Task<(Instance, Instance)> StartTwoAsync() => (await StartAsync(), await StartAsync());

    public async ValueTask DisposeAsync()
    {
        // The seed node ends last. An instance that has never started would wait five seconds for it, to send its notices.
        foreach (Instance instance in Enumerable.Reverse(_all))
        {
            await ((IAsyncDisposable)instance.Host).DisposeAsync();
        }
    }
}

internal sealed record Instance(IHost Host)
{
    public INode Node => Get<INode>();

    public HybridCache Cache => Get<HybridCache>();

    public WatchedMemory Memory => (WatchedMemory)Get<IMemoryCache>();

    /// <summary>Gets the ids of the warnings and errors of the caching packages.</summary>
    public int[] Warnings => [.. Host.Services.GetFakeLogCollector().GetSnapshot()
        .Where(static line => line is { Level: >= LogLevel.Warning, Category: "NodeGroups.Caching" })
        .Select(static line => line.Id.Id)];

    /// <summary>Returns the exception of an event that was logged once.</summary>
    public Exception? FindException(int eventId) =>
        Host.Services.GetFakeLogCollector().GetSnapshot().Single(line => line.Id.Id == eventId).Exception;

    public T Get<T>()
        where T : notnull => Host.Services.GetRequiredService<T>();

    public MetricCollector<long> Collect(string metric) =>
        new(Get<IMeterFactory>(), NodeGroupsTelemetry.SourceName, $"nodegroups.cache.{metric}");

    /// <summary>Makes all instances doubt their memory, and waits until this one has done so.</summary>
    public async Task DoubtAsync(Framework framework, Instance publisher)
    {
        await publisher.Node.All.GossipAsync(Frameworks.TopicOf(framework), Frameworks.ClearNotice);
        await CatchUpWithAsync(publisher);
    }

    /// <summary>Waits until this instance has applied all that another one has published so far.</summary>
    public async Task CatchUpWithAsync(Instance publisher)
    {
        string key = SecondLevel.CreateMarker();
        Task removed = Memory.WhenRemoved(key);
        await publisher.Cache.RemoveAsync(key);
        await removed;
    }
}
