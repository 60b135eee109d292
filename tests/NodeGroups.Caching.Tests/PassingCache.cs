using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching.Tests;

/// <summary>An application's decorator.</summary>
internal sealed class PassingCache(HybridCache inner) : HybridCache, IDisposable
{
    public bool IsDisposed { get; private set; }

    /// <summary>Replaces the cache's registration. Libraries for decorators move the old one to a random key.</summary>
    public static void Decorate(IServiceCollection services, bool movesRegistration)
    {
        ServiceDescriptor old = services.Single(static one => one.ServiceType == typeof(HybridCache));
        Guid key = Guid.NewGuid();
        services[services.IndexOf(old)] = ServiceDescriptor.Singleton<HybridCache>(provider =>
            new PassingCache(movesRegistration ? provider.GetRequiredKeyedService<HybridCache>(key) : Create(provider)));
        if (movesRegistration)
        {
            services.AddKeyedSingleton(key, (provider, _) => Create(provider));
        }

        HybridCache Create(IServiceProvider provider) => (HybridCache)(old.ImplementationFactory?.Invoke(provider)
            ?? ActivatorUtilities.CreateInstance(provider, old.ImplementationType!));
    }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default) =>
        inner.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);

    public override ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default) => inner.SetAsync(key, value, options, tags, cancellationToken);

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default) =>
        inner.RemoveAsync(key, cancellationToken);

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default) =>
        inner.RemoveByTagAsync(tag, cancellationToken);

    public void Dispose() => IsDisposed = true;
}
