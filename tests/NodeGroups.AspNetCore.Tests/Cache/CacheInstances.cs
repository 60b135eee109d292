using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Applications with the distributed cache, in real time and over TCP.</summary>
internal sealed class CacheInstances(Action<IServiceCollection>? configure = null) : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];

    /// <summary>Starts one more, and returns a service of it.</summary>
    public async Task<T> StartAsync<T>(string name = "default")
        where T : notnull
    {
        NodeAddress[] seeds = [.. _hosts.Select(static host => host.Services.GetRequiredService<INode>().Address)];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        configure?.Invoke(builder.Services);
        builder.Services.AddNodeGroupsDistributedCache(cache => cache.Name = name);
        builder.Services.AddNodeGroups(node => Array.ForEach(seeds, node.Seeds.Add));
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync();
        return _hosts[^1].Services.GetRequiredService<T>();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }
}
