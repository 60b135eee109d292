using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using NodeGroups.OutputCaching;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Extends evictions from ASP.NET Core's output cache to all instances.</summary>
public static class NodeGroupsOutputCacheExtensions
{
    /// <summary>Adds ASP.NET Core's output cache, and makes <see cref="IOutputCacheStore.EvictByTagAsync"/> evict the
    /// cached responses on all instances.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException">Another <see cref="IOutputCacheStore"/> is registered.</exception>
    /// <remarks>Each instance keeps its own responses in the framework's store, up to
    /// <see cref="OutputCacheOptions.SizeLimit"/>. To set options and policies, call <c>AddOutputCache</c> before or
    /// after this method.</remarks>
    public static IServiceCollection AddNodeGroupsOutputCache(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(static service => service.ServiceType == typeof(ClusterOutputCacheStore)))
        {
            return services;
        }

        Func<IServiceProvider, object>? createMemory = services.AddOutputCache()
            .Last(static service => service.ServiceType == typeof(IOutputCacheStore) && !service.IsKeyedService).ImplementationFactory;
        if (createMemory?.Target?.GetType().Assembly != typeof(IOutputCacheStore).Assembly)
        {
            throw new InvalidOperationException(
                "AddNodeGroupsOutputCache() works only with ASP.NET Core's in-memory store, but another "
                + "IOutputCacheStore is registered. Remove the registration of the other store.");
        }

        services.AddMetrics().AddSingleton(provider => new ClusterOutputCacheStore(provider, createMemory));
        services.RemoveAll<IOutputCacheStore>()
            .AddSingleton<IOutputCacheStore>(static provider => provider.GetRequiredService<ClusterOutputCacheStore>());

        // The public method would refuse the reserved name, and hold the calls until the application has started.
        services.AddSingleton(new HandlerRegistration(
            ClusterOutputCacheStore.Evict.Name,
            typeof(ClusterOutputCacheStore),
            static scopes => new ScopedHandler<ClusterOutputCacheStore, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>(
                ClusterOutputCacheStore.Evict,
                static async (store, hash, _, _) =>
                {
                    await store.EvictHereAsync(hash).ConfigureAwait(false);
                    return default;
                },
                scopes)));
        return services.AddNodeGroupsSubscriber(
            ClusterOutputCacheStore.Evictions,
            static (ClusterOutputCacheStore store, Rumor<ReadOnlyMemory<byte>> hash, CancellationToken _) => store.EvictHereAsync(hash.Value),
            static options => options.OnLoss = static (store, _, _) => store.ClearAsync());
    }
}
