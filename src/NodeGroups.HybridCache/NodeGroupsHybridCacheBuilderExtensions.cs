using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Caching;

namespace NodeGroups;

/// <summary>Connects <see cref="HybridCache"/> to the application's node.</summary>
public static class NodeGroupsHybridCacheBuilderExtensions
{
    private const string Line = "AddHybridCache().AddNodeGroups()";

    /// <summary>Makes <c>SetAsync</c>, <c>RemoveAsync</c> and <c>RemoveByTagAsync</c> invalidate the entries of all
    /// instances. An instance that may have missed an invalidation clears its memory.</summary>
    /// <param name="builder">The result of <c>AddHybridCache</c> or <c>AddKeyedHybridCache</c>.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>This method connects every <see cref="HybridCache"/> that is already registered. A keyed cache is
    /// connected to the caches with the same key, compared as strings. The host does not start unless you also call
    /// <c>AddNodeGroups</c>.</remarks>
    /// <exception cref="InvalidOperationException">All registered caches are already connected.</exception>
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
            Connect(services, cache);
        }

        return builder;
    }

    private static void Connect(IServiceCollection services, ServiceDescriptor cache)
    {
        int place = services.IndexOf(cache);
        SiblingCaches siblings = new();
        if (cache.ServiceKey == KeyedService.AnyKey)
        {
            services[place] = new Connected(cache, (provider, key) => Wrap(services, cache, provider, key, siblings));
            return;
        }

        // The wrapper has its own registration, because a decorator may replace the cache's registration.
        services.AddKeyedSingleton(
            cache, (provider, _) => new Wrapper(() => Wrap(services, cache, provider, cache.ServiceKey, siblings)));
        Connected connected = new(cache, (provider, _) => provider.GetRequiredKeyedService<Wrapper>(cache).Value);
        services[place] = connected;
        services.AddSingleton<IHostedService>(provider => new CacheLifetime(() =>
        {
            _ = provider.GetKeyedService<HybridCache>(cache.ServiceKey);
            Wrapper wrapper = provider.GetRequiredKeyedService<Wrapper>(cache);
            bool isReplaced = !wrapper.IsValueCreated
                && services.Contains(connected)
                && services.Last(one => one.ServiceType == typeof(HybridCache) && Equals(one.ServiceKey, cache.ServiceKey))
                    is not Connected;
            _ = !isReplaced ? wrapper.Value : throw new InvalidOperationException(
                $"Another HybridCache was registered after {Line}, and replaces the cache that uses the backplane. "
                + "Remove one of the two registrations.");
        }));
    }

    private static ClusterHybridCache Wrap(
        IServiceCollection services,
        ServiceDescriptor cache,
        IServiceProvider provider,
        object? key,
        SiblingCaches siblings)
    {
        string name = key is null ? nameof(HybridCache) : $"{nameof(HybridCache)}:{key}";
        CacheContext context = CacheContext.Create(provider, name, Line);
        InnerCache inner = new(cache, provider, key, context, BlazorCircuits.AreRegistered(services));
        ClusterHybridCache wrapper = ContextOverload.CreateCache(inner, name, context);
        wrapper.Join(siblings);
        return wrapper;
    }

    /// <summary>Creates the decorator of one registered HybridCache on first use.</summary>
    private sealed class Wrapper(Func<ClusterHybridCache> create) : Lazy<ClusterHybridCache>(create);

    /// <summary>The service descriptor that replaces a HybridCache's registration. Its type shows that the cache is
    /// connected to the node.</summary>
    private sealed class Connected(ServiceDescriptor cache, Func<IServiceProvider, object?, object> factory)
        : ServiceDescriptor(typeof(HybridCache), cache.ServiceKey, factory, ServiceLifetime.Singleton);
}
