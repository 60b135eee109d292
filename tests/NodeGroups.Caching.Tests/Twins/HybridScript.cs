using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching.Tests;

/// <summary>Calls of HybridCache. The values of "soup" are mutable, and all others are strings.</summary>
internal sealed class HybridScript(int seed) : Script(seed)
{
    private static readonly HybridCacheEntryOptions s_lookUp =
        new() { Flags = HybridCacheEntryFlags.DisableUnderlyingData };

    public override Framework Framework => Framework.Hybrid;

    public override void Register(IServiceCollection services, Twin twin)
    {
        services.AddSingleton<TimeProvider>(twin.Clock).AddSingleton<IMemoryCache>(_ => new WatchedMemory(twin.Clock));
        IHybridCacheBuilder builder = services.AddKeyedHybridCache(twin.Name, options =>
        {
            options.DefaultEntryOptions = new() { Expiration = TimeSpan.FromSeconds(210) };

            // A value above this limit stays out of the second level.
            options.MaximumPayloadBytes = IsShared ? 1_000_000 : 50_000;
        });
        _ = twin.HasOurLine ? builder.AddNodeGroups() : builder;
        services.AddSingleton(provider => provider.GetRequiredKeyedService<HybridCache>(twin.Name));
    }

    protected override Step Call(Item item)
    {
        (string key, string tag, CancellationToken token) = (item.Key, DrawTag(), DrawToken());
        string cancelled = token.IsCancellationRequested ? ", cancelled" : "";
        string[] keys = Choose<string[]>([key, "salt"], [], [key, null!], null!);

        // A cancelled write reaches only memory.
        CancellationToken ofWrite = IsShared ? default : token;
        return Random.Next(12) switch
        {
            0 => Do<HybridCache>($"remove {key}{cancelled}", AnyInstance, cache => cache.RemoveAsync(key, token)),
            1 => Do<HybridCache>($"remove {keys?.Length} with {key}", AnyInstance, cache => cache.RemoveAsync(keys!)),
            2 => Do<HybridCache>(
                $"remove tag {tag}{cancelled}", AnyInstance, cache => cache.RemoveByTagAsync(tag, ofWrite)),
            3 => Do<HybridCache>($"remove tags {tag}", AnyInstance, cache => cache.RemoveByTagAsync([tag, "unused"])),
            4 => new Step("wait", 0, static async (twin, _) => twin.Clock.UtcNow += TimeSpan.FromMinutes(1)),
            < 8 => CallsFor(item).Set(DrawOptions(), ofWrite),
            _ => CallsFor(item).Read(DrawOptions(), token),
        };
    }

    protected override Step LookUp(Item item) => CallsFor(item).LookUp();

    protected override Step Set(Item item) => CallsFor(item).Set(options: null, default);

    protected override Step ChangeDuringFactory(Item filled, Item changed)
    {
        string tag = DrawTag();
        (Step change, bool overtakes) = Random.Next(3) switch
        {
            0 => (Set(changed), changed == filled),
            1 => (Do<HybridCache>($"remove {changed.Key}", AnyInstance, cache => cache.RemoveAsync(changed.Key)),
                changed == filled),
            _ => (Do<HybridCache>($"remove tag {tag}", AnyInstance, cache => cache.RemoveByTagAsync(tag)),
                tag == "*" || filled.Tags.Contains(tag)),
        };
        return CallsFor(filled).ReadAround(change, overtakes);
    }

    private static string Describe(HybridCacheEntryOptions? options, CancellationToken token) =>
        $"({options?.Flags}; {options?.Expiration}; {options?.LocalCacheExpiration}; {token.IsCancellationRequested})";

    private ICalls CallsFor(Item item)
    {
        // HybridCache's serializer reads a null string from the second level as an empty one.
        string value = DrawValue();
        return item.Key == "soup" ? new Calls<List<string>?>(this, item, OneIn(10) ? null : [value])
            : new Calls<string?>(this, item, OneIn(10) && !IsShared ? null : value);
    }

    private HybridCacheEntryOptions? DrawOptions() => OneIn(3) ? null : new()
    {
        Expiration = Choose<TimeSpan?>(null, TimeSpan.FromSeconds(90), TimeSpan.FromSeconds(1000.5)),
        LocalCacheExpiration = Choose<TimeSpan?>(null, TimeSpan.FromSeconds(30)),
        Flags = IsShared
            ? Choose<HybridCacheEntryFlags?>(
                null, HybridCacheEntryFlags.DisableLocalCacheRead, HybridCacheEntryFlags.DisableCompression)
            : (HybridCacheEntryFlags)(Random.Next(64) & Random.Next(64)),
#if ENTRY_CONTEXT
        LocalSize = Choose<long?>(null, 7, 300, -1),
#endif
    };

    /// <summary>The calls that depend on the type of a value.</summary>
    private interface ICalls
    {
        Step Set(HybridCacheEntryOptions? options, CancellationToken token);

        Step Read(HybridCacheEntryOptions? options, CancellationToken token);

        Step LookUp();

        Step ReadAround(Step change, bool overtakes);
    }

    private sealed class Calls<T>(HybridScript script, Item item, T value) : ICalls
    {
        private readonly int _instance = script.InstanceFor(item);

        public Step Set(HybridCacheEntryOptions? options, CancellationToken token) => Do<HybridCache>(
            $"set {item.Key} to {Twin.Describe(value)} {Describe(options, token)}",
            _instance,
            cache => cache.SetAsync(item.Key, value, options, item.Tags, token));

        public Step Read(HybridCacheEntryOptions? options, CancellationToken token)
        {
            int form = script.Random.Next(8);
            IEnumerable<string>? tags = script.OneIn(4) ? item.Tags?.Where(static _ => true) : item.Tags;
            return Ask($"read {item.Key} in form {form} {Describe(options, token)}", (_, cache) => form switch
            {
                0 => cache.GetOrCreateAsync<T>(item.Key, static _ => throw new IOException(), options, tags, token),
                1 => cache.GetOrCreateAsync(
                    item.Key, 0, (Func<int, CancellationToken, ValueTask<T>>)null!, options, tags, token),
                2 => cache.GetOrCreateAsync(item.Key.AsSpan(), _ => new ValueTask<T>(value), options, tags, token),
#if ENTRY_CONTEXT
                3 or 4 => cache.GetOrCreateAsync(item.Key, value, FillForHalfAMinute, options, tags, token),
#endif
                _ => cache.GetOrCreateAsync(
                    item.Key, value, static (value, _) => new ValueTask<T>(value), options, tags, token),
            });
        }

        public Step LookUp() => Ask($"look up {item.Key}", (twin, cache) => cache.GetOrCreateAsync(
            item.Key,
            0,
            (Func<int, CancellationToken, ValueTask<T>>)null!,
            s_lookUp,
            IntendedDifferences.TagsOfLookUp(twin, item.Tags)));

        /// <summary>Two callers share the factory, and a third one gives up.</summary>
        public Step ReadAround(Step change, bool overtakes) =>
            new($"read {item.Key} around {change.Text} on {change.Instance}", _instance, async (twin, _) =>
            {
                (Gate query, int queries) = (new(), 0);
                using CancellationTokenSource patience = new();
                Task<string>[] readers = [ReadAsync(default), ReadAsync(default)];
                Task<string> impatient = ReadAsync(queries > 0 ? patience.Token : default);
                await twin.RunAsync(change);
                await patience.CancelAsync();
                await impatient;
                query.Open();
                return $"{string.Join(' ', await Task.WhenAll([.. readers, impatient]))} by {queries} queries";

                Task<string> ReadAsync(CancellationToken token) => twin.StartAsync(
                    Ask("read", (_, cache) => cache.GetOrCreateAsync(item.Key, FillAsync, null, item.Tags, token)));

                async ValueTask<T> FillAsync(CancellationToken token)
                {
                    queries++;
                    await query.PassOnceAsync();
                    return IntendedDifferences.EndHybridFactory(twin, overtakes, value);
                }
            });

#if ENTRY_CONTEXT
        private static ValueTask<T> FillForHalfAMinute(T value, HybridCacheEntryContext context, CancellationToken token)
        {
            context.Expiration = TimeSpan.FromSeconds(30);
            return new ValueTask<T>(value);
        }

#endif
        private Step Ask(string text, Func<Twin, HybridCache, ValueTask<T>> call) =>
            new(text, _instance, async (twin, services) => await call(twin, services.GetRequiredService<HybridCache>()));
    }
}
