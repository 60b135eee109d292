using System.Diagnostics.Metrics;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Internal;

namespace NodeGroups.Caching.Tests;

/// <summary>What connects the instances of a twin.</summary>
internal enum Line
{
    None,
    NodeGroups,
    Redis,
}

/// <summary>How a twin runs: with an instance for each node, and perhaps with Redis as its second level.</summary>
internal sealed record Deployment(Line Line, INode[] Nodes, IDistributedCache? Store);

/// <summary>One application that runs a script. All notices of a call have arrived before the next call.</summary>
internal sealed partial class Twin : IAsyncDisposable
{
    private readonly Script _script;
    private readonly Deployment _deployment;
    private readonly ServiceProvider[] _instances;

    public Twin(Script script, Deployment deployment)
    {
        (_script, _deployment) = (script, deployment);
        SecondLevel = script.UsesBuffers ? new BufferedSecondLevel(deployment.Store) : new SecondLevel(deployment.Store);
        RedisBackplanes = deployment.Line == Line.Redis ? new CountedBackplanes(deployment.Nodes.Length) : null;
        _instances = Array.ConvertAll(deployment.Nodes, Start);
    }

    public bool HasOurLine => _deployment.Line == Line.NodeGroups;

    /// <summary>Gets the name of the cache. The twins of all seeds share their nodes, and must not hear each other.</summary>
    public string Name { get; } = $"{Guid.NewGuid():N}";

    public SecondLevel SecondLevel { get; }

    public CountedBackplanes? RedisBackplanes { get; }

    public ManualClock Clock { get; } = new();

    private Topic<ReadOnlyMemory<byte>> Topic => Frameworks.TopicOf(_script.Framework, Name);

    /// <summary>Shortens a large value to its start and its length.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        List<string> list => Describe(list.Single()),
        string { Length: > 100 } text => $"{text[..12]}({text.Length})",
        _ => $"{value}",
    };

    /// <summary>Makes a call, and returns its result or exception.</summary>
    public async Task<string> StartAsync(Step step)
    {
        Clock.UtcNow += TimeSpan.FromMilliseconds(1);
        try
        {
            return Describe(await step.Run(this, InstanceOf(step)));
        }
        catch (UnstoredValueException unstored)
        {
            return unstored.Message;
        }
        catch (Exception exception)
        {
            return $"{exception.GetType().Name} {(exception as ArgumentException)?.ParamName}";
        }
    }

    /// <summary>Also waits for the call's notices.</summary>
    public async Task<string> RunAsync(Step step)
    {
        string outcome = await StartAsync(step);
        await SpreadAsync(InstanceOf(step));
        return outcome;
    }

    /// <summary>Returns each key with the name of its value. The rest of an entry has times and random bytes.</summary>
    public string DescribeSecondLevel() => string.Join(", ", SecondLevel.Content
        .Select(static entry => $"{Describe(entry.Key)}={NameOfValueIn(entry.Value)}")
        .Order(StringComparer.Ordinal));

    /// <summary>Makes the instances doubt their memory, if they have our line.</summary>
    public async Task<object?> DoubtAsync(IServiceProvider instance)
    {
        if (HasOurLine)
        {
            await instance.GetRequiredService<INode>().All
                .GossipAsync(Topic, Frameworks.ClearNotice);
            await ReadOwnMessagesAsync(instance);
        }

        return null;
    }

    public async Task<object?> RestartAsync(IServiceProvider instance)
    {
        int place = Array.IndexOf(_instances, instance);
        await _instances[place].DisposeAsync();
        _instances[place] = Start(_deployment.Nodes[place]);
        return null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ServiceProvider instance in _instances)
        {
            await instance.DisposeAsync();
        }
    }

    [GeneratedRegex(@"value\d+")]
    private static partial Regex ValueName();

    private static string NameOfValueIn(byte[] entry) =>
        ValueName().Match(Encoding.Latin1.GetString(entry, 0, Math.Min(entry.Length, 3000))).Value;

    private static Task WhenRemoved(IServiceProvider instance, string key) =>
        ((WatchedMemory)instance.GetRequiredService<IMemoryCache>()).WhenRemoved(key);

    private ServiceProvider InstanceOf(Step step) => _instances[step.Instance % _instances.Length];

    private ServiceProvider Start(INode node)
    {
        ServiceCollection services = new();
        services.AddSingleton(node).AddMetrics();
        if (_script.Layout != Layout.MemoryOnly)
        {
            services.AddSingleton<IDistributedCache>(SecondLevel);
        }

        _script.Register(services, this);
        ServiceProvider instance = services.BuildServiceProvider();
        instance.GetRequiredService<HybridCache>();
        return instance;
    }

    /// <summary>A cache reads in order, so it has read all of its own node's messages when it drops a damaged one.
    /// </summary>
    private async Task ReadOwnMessagesAsync(IServiceProvider instance)
    {
        using MetricCollector<long> dropped = new(
            instance.GetRequiredService<IMeterFactory>(), NodeGroupsTelemetry.SourceName, "nodegroups.cache.dropped");
        await instance.GetRequiredService<INode>().All
            .GossipAsync(Topic, new byte[] { 99, 0, 0, 0, 0 });
        await dropped.WaitForMeasurementsAsync(1);
    }

    private async Task SpreadAsync(ServiceProvider publisher)
    {
        if (RedisBackplanes is not null)
        {
            await RedisBackplanes.WhenAllHandledAsync();
        }
        else if (_instances.Length > 1)
        {
            string marker = SecondLevel.CreateMarker();
            Task arrived = Task.WhenAll(_instances.Select(instance => WhenRemoved(instance, marker)));
            await publisher.GetRequiredService<HybridCache>().RemoveAsync(marker);
            await arrived;
        }
    }

    /// <summary>The time of day for HybridCache and its memory.</summary>
    internal sealed class ManualClock : TimeProvider, ISystemClock
    {
        public DateTimeOffset UtcNow { get; set; } = DateTimeOffset.UnixEpoch;

        public override DateTimeOffset GetUtcNow() => UtcNow;
    }
}
