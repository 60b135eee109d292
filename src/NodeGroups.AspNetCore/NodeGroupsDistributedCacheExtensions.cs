using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using NodeGroups.Caching;

namespace NodeGroups;

/// <summary>Adds a distributed cache that lives in the instances of the application.</summary>
public static class NodeGroupsDistributedCacheExtensions
{
    /// <summary>Adds an <see cref="IDistributedCache"/> that keeps every entry in the memory of every instance. Changes
    /// to an ASP.NET Core session are saved before the response starts.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <param name="configure">A callback that configures the options.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>Reads are local. A write returns when every instance that may serve reads has it. The entries are lost
    /// when the last instance stops, unless it shuts down gracefully and can save them in the seeds folder (see
    /// <see cref="NodeGroupsCacheOptions.KeepOnDiskFor"/>). During a network partition, each side serves its own copy.
    /// This cache replaces <c>AddDistributedMemoryCache</c>, in either order of registration.</remarks>
    public static IServiceCollection AddNodeGroupsDistributedCache(
        this IServiceCollection services, Action<NodeGroupsCacheOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (configure is not null)
        {
            services.Configure(configure);
        }

        if (services.Any(static service => service.ServiceType == typeof(CacheStarter)))
        {
            return services;
        }

        services.AddLogging().AddMetrics().AddSingleton(
            static provider => new CacheStarter(provider, provider.GetRequiredService<IOptions<NodeGroupsCacheOptions>>().Value));
        services.RemoveAll<IDistributedCache>().AddSingleton<IDistributedCache>(static provider => new ClusterCache(
            provider.GetRequiredService<CacheStarter>(),
            new BlockedCallers((provider.GetService<StartPlan>() ?? new StartPlan()).Platform.PoolWatch)));
        services.AddSingleton<INodeGroupsCacheCleaner>(static provider => new CacheCleaner(provider.GetRequiredService<CacheStarter>()));

        // This is the first hosted service, so that the cache is already copied when the others start.
        services.Insert(
            0, ServiceDescriptor.Singleton<IHostedService, CacheStarter>(static provider => provider.GetRequiredService<CacheStarter>()));
        services.AddSingleton<IStartupFilter, EarlySessionCommit>();
        return services.Configure<HealthCheckServiceOptions>(static health => health.Registrations.Add(new HealthCheckRegistration(
            "nodegroups-cache", static provider => new CacheHealthCheck(provider.GetRequiredService<CacheStarter>()), null, ["ready"])));
    }
}
