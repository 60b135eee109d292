using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Campaign;

/// <summary>The package's wrapper around a stand-in for HybridCache, whose own timers a virtual run does not control.
/// </summary>
internal sealed class CheckedHybridCache(HybridCache cache, CheckedHybridCache.Memory memory) : ICheckedCache
{
    public static void AddTo(IServiceCollection services)
    {
        Memory memory = new();
        services.AddSingleton(memory).AddSingleton<HybridCache>(memory).AddHybridCache().AddNodeGroups();
        services.AddSingleton<CheckedHybridCache>();
    }

    public long? Peek(string key) => memory.Peek(key);

    public async Task FillAsync(string key, string tag, Func<Task<long>> factory) =>
        await cache.GetOrCreateAsync(key, async _ => await factory(), tags: [tag]);

    public async Task SetAsync(string key, string tag, long value) => await cache.SetAsync(key, value, tags: [tag]);

    public async Task RemoveAsync(string key) => await cache.RemoveAsync(key);

    public async Task RemoveByTagAsync(string tag) => await cache.RemoveByTagAsync(tag);

    public Task ClearAsync() => RemoveByTagAsync("*");

    /// <summary>Like HybridCache, it stores what a factory returns, whatever was removed meanwhile.</summary>
    internal sealed class Memory : HybridCache
    {
        private readonly Dictionary<string, (object? Value, string Tag)> _entries = [];

        public long? Peek(string key) => (long?)_entries.GetValueOrDefault(key).Value;

        public override async ValueTask<T> GetOrCreateAsync<TState, T>(
            string key,
            TState state,
            Func<TState, CancellationToken, ValueTask<T>> factory,
            HybridCacheEntryOptions? options = null,
            IEnumerable<string>? tags = null,
            CancellationToken cancellationToken = default)
        {
            T value = await factory(state, cancellationToken);
            if (options?.Flags is null)
            {
                await SetAsync(key, value, options, tags, cancellationToken);
            }

            return value;
        }

        public override ValueTask SetAsync<T>(
            string key,
            T value,
            HybridCacheEntryOptions? options = null,
            IEnumerable<string>? tags = null,
            CancellationToken cancellationToken = default)
        {
            _entries[key] = (value, tags!.Single());
            return ValueTask.CompletedTask;
        }

        public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
        {
            _entries.Remove(key);
            return ValueTask.CompletedTask;
        }

        public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
        {
            foreach ((string key, _) in _entries.Where(entry => tag == "*" || entry.Value.Tag == tag))
            {
                _entries.Remove(key);
            }

            return ValueTask.CompletedTask;
        }
    }
}
