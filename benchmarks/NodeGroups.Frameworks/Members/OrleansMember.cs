using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Concurrency;
using Orleans.Configuration;
using Orleans.Placement;

namespace NodeGroups.Frameworks;

/// <summary>A silo with its table of members in Redis. Orleans has no message to all silos, so each activates a grain of its own, and a
/// publisher makes a one-way call to each.</summary>
internal sealed class OrleansMember : IClusterMember
{
    private IClusterMembershipService _membership = null!;
    private ISiloGrain[] _grains = [];
    private int _index;

    public int Members => _membership.CurrentSnapshot.Members.Values.Count(static member => member.Status == SiloStatus.Active);

    public async Task StartAsync(MemberSettings settings, Action<ReadOnlyMemory<byte>> onMessage)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(onMessage);
        builder.UseOrleans(silo =>
        {
            silo.UseRedisClustering(settings.Redis).ConfigureEndpoints(IPAddress.Loopback, settings.Ports[settings.Index], gatewayPort: 0);
            silo.Configure<ClusterOptions>(cluster => cluster.ClusterId = cluster.ServiceId = $"shop{settings.Ports[0]}");
            if (settings.HasShortTimers)
            {
                silo.Configure<ClusterMembershipOptions>(static membership =>
                    (membership.ProbeTimeout, membership.NumMissedProbesLimit) = (TimeSpan.FromSeconds(1), 2));
            }
        });
        IHost host = builder.Build();
        await host.StartAsync();
        _index = settings.Index;
        _membership = host.Services.GetRequiredService<IClusterMembershipService>();
        IGrainFactory grains = host.Services.GetRequiredService<IGrainFactory>();
        _grains = [.. Enumerable.Range(0, settings.Ports.Length).Select(index => grains.GetGrain<ISiloGrain>(index))];
        await _grains[_index].EchoAsync([]);
    }

    public async ValueTask PublishAsync(byte[] message)
    {
        for (int index = 0; index < _grains.Length; index++)
        {
            await (index == _index ? ValueTask.CompletedTask : _grains[index].TakeAsync(message));
        }
    }

    public Task<Func<byte[], Task>> FindCalleeAsync(int index) => Task.FromResult<Func<byte[], Task>>(_grains[index].EchoAsync);
}

/// <summary>The grain of one silo.</summary>
[Alias("silo")]
internal interface ISiloGrain : IGrainWithIntegerKey
{
    [OneWay]
    [Alias("take")]
    ValueTask TakeAsync([Immutable] byte[] message);

    [Alias("echo")]
    Task<byte[]> EchoAsync([Immutable] byte[] bytes);
}

/// <inheritdoc cref="ISiloGrain"/>
[PreferLocalPlacement]
internal sealed class SiloGrain(Action<ReadOnlyMemory<byte>> onMessage) : Grain, ISiloGrain
{
    public ValueTask TakeAsync(byte[] message)
    {
        onMessage(message);
        return ValueTask.CompletedTask;
    }

    public Task<byte[]> EchoAsync(byte[] bytes) => Task.FromResult(bytes);
}
