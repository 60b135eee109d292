using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Caching;

namespace NodeGroups;

/// <summary>Connects <see cref="HybridCache"/> to the container's node.</summary>
public static class NodeGroupsHybridCacheBuilderExtensions
{
    private const string Line = "AddHybridCache().AddNodeGroups()";

    /// <summary>Makes <c>SetAsync</c>, <c>RemoveAsync</c> and <c>RemoveByTagAsync</c> invalidate the entries of all
    /// instances. An instance that may have missed an invalidation clears its cache.</summary>
    /// <param name="builder">The result of <c>AddHybridCache</c> or <c>AddKeyedHybridCache</c>.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>It connects every <see cref="HybridCache"/> that is registered so far. A keyed one is connected to
    /// those whose key has the same text. The host does not start unless a node is registered, too.</remarks>
    /// <exception cref="InvalidOperationException">All caches are connected already.</exception>
    public static IHybridCacheBuilder AddNodeGroups(this IHybridCacheBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        IServiceCollection services = builder.Services;
        ServiceDescriptor[] caches =
            [.. services.Where(static one => one.ServiceType == typeof(HybridCache) && one is not Connected)];
        if (caches.Length == 0)
        {
            throw new InvalidOperationException(
                $"{Line} was called twice, but a cache can have only one backplane. Remove one of the calls.");
        }

        foreach (ServiceDescriptor cache in caches)
        {
            services[services.IndexOf(cache)] = new Connected(cache);
            if (cache.ServiceKey != KeyedService.AnyKey)
            {
                services.AddSingleton<IHostedService>(
                    provider => new CacheLifetime(() => Resolve(provider, cache.ServiceKey).Sender));
            }
        }

        return builder;
    }

    private static ClusterHybridCache Resolve(IServiceProvider provider, object? key) =>
        provider.GetKeyedService<HybridCache>(key) as ClusterHybridCache ?? throw new InvalidOperationException(
            $"Another HybridCache was registered after {Line}, and replaces that cache. Remove one of the two.");

    private static ClusterHybridCache Wrap(ServiceDescriptor cache, IServiceProvider provider, object? key)
    {
        string name = key is null ? nameof(HybridCache) : $"{nameof(HybridCache)}:{key}";
        CacheContext context = CacheContext.Create(provider, name, Line);
        object? given = cache.IsKeyedService ? cache.KeyedImplementationInstance : cache.ImplementationInstance;
        object inner = given
            ?? (cache.IsKeyedService
                ? cache.KeyedImplementationFactory?.Invoke(provider, key)
                : cache.ImplementationFactory?.Invoke(provider))
            ?? ActivatorUtilities.CreateInstance(
                provider, (cache.IsKeyedService ? cache.KeyedImplementationType : cache.ImplementationType)!);
        return new ClusterHybridCache((HybridCache)inner, ownsInner: given is null, name, context);
    }

    /// <summary>The registration that replaces that of a cache. Its type shows that the cache is connected.</summary>
    private sealed class Connected(ServiceDescriptor cache) : ServiceDescriptor(
        typeof(HybridCache),
        cache.ServiceKey,
        (provider, key) => Wrap(cache, provider, key),
        ServiceLifetime.Singleton);
}
