using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Caching;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace NodeGroups;

/// <summary>Connects FusionCache to the application's node.</summary>
public static class NodeGroupsFusionCacheBuilderExtensions
{
    private const string Line = "AddFusionCache().WithNodeGroupsBackplane()";

    /// <summary>Gives the cache a backplane that reaches the other instances by gossip. An instance that may have
    /// missed an invalidation clears its memory.</summary>
    /// <param name="builder">The result of <c>AddFusionCache</c>.</param>
    /// <param name="configure">A callback that configures the options.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>The host does not start if no node is registered, or if the cache gets a second backplane.</remarks>
    /// <exception cref="InvalidOperationException">The cache already has a backplane.</exception>
    public static IFusionCacheBuilder WithNodeGroupsBackplane(
        this IFusionCacheBuilder builder, Action<NodeGroupsBackplaneOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Backplane is not null || builder.BackplaneFactory is not null)
        {
            throw SecondBackplane(builder);
        }

        NodeGroupsBackplaneOptions options = new();
        configure?.Invoke(options);
        bool wantsRegistered = builder.UseRegisteredBackplane;

        // A cache does not show its options. The builder completes this object before it asks for the backplane.
        FusionCacheOptions? cacheOptions = null;
        builder.Services.AddSingleton<IHostedService>(
            provider => new CacheLifetime(() => Check(Resolve(provider, builder.CacheName), builder)));
        return builder
            .WithOptions(built =>
            {
                // Subscribing never blocks here. In the background, it could miss the first invalidations.
                built.WaitForInitialBackplaneSubscribe = true;
                cacheOptions = built;
            })
            .WithBackplane(provider =>
                wantsRegistered && provider.GetKeyedService<IFusionCacheBackplane>(builder.BackplaneServiceKey) != null
                    ? throw SecondBackplane(builder)
                    : new NodeGroupsBackplane(
                        CacheContext.Create(provider, builder.CacheName, Line),
                        options,
                        cacheOptions,
                        TimeProvider.System))
            .WithPostSetup((_, cache) => Find(cache, builder).WarnIfFillsEvict(cache));
    }

    private static IFusionCache Resolve(IServiceProvider provider, string name) =>
        provider.GetRequiredService<IFusionCacheProvider>().GetCache(name);

    /// <summary>Checks for a second backplane. All service providers share one cache, so an earlier provider may have
    /// disposed it. It then has no backplane, and reports the disposal at first use.</summary>
    private static void Check(IFusionCache cache, IFusionCacheBuilder builder)
    {
        if (cache.Backplane is not (null or NodeGroupsBackplane))
        {
            throw SecondBackplane(builder);
        }
    }

    private static NodeGroupsBackplane Find(IFusionCache cache, IFusionCacheBuilder builder) =>
        cache.Backplane as NodeGroupsBackplane ?? throw SecondBackplane(builder);

    private static InvalidOperationException SecondBackplane(IFusionCacheBuilder builder) => new(
        $"The cache '{builder.CacheName}' has another backplane in addition to {Line}, but can have only one. Remove "
        + "one of the two. If you call TryWithAutoSetup, call it first, because it replaces the backplane.");
}
