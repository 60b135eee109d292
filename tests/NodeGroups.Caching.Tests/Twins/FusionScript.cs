using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.Caching.Tests;

/// <summary>Calls of FusionCache. It reads the system's clock, so an entry lasts an hour or not at all, and no option
/// moves work to the background.</summary>
internal sealed class FusionScript(int seed) : Script(seed)
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    private static readonly FusionCacheEntryOptions s_usual = new(s_hour) { AllowBackgroundBackplaneOperations = false };

    /// <summary>Options with which a value is in both levels.</summary>
    private static readonly (string Name, Action<FusionCacheEntryOptions> Set)[] s_sharingOptions =
    [
        ("fail-safe", static options => options.IsFailSafeEnabled = true),
        ("clone", static options => options.EnableAutoClone = true),
        ("size", static options => (options.Size, options.Priority) = (3, CacheItemPriority.High)),
        ("jitter", static options => options.JitterMaxDuration = s_hour),
        ("eager", static options => options.EagerRefreshThreshold = 0.9f),
        ("timeouts", static options =>
            options.SetFactoryTimeouts(s_hour, s_hour).SetDistributedCacheTimeouts(s_hour, s_hour)),
        ("durations", static options =>
            (options.MemoryCacheDuration, options.DistributedCacheDuration) = (s_hour, 2 * s_hour)),
        ("rethrow", static options =>
            options.ReThrowBackplaneExceptions = options.ReThrowDistributedCacheExceptions = true),
    ];

    private static readonly (string Name, Action<FusionCacheEntryOptions> Set)[] s_allOptions =
    [
        .. s_sharingOptions,
        ("expired", static options => options.Duration = TimeSpan.Zero),
        ("stale", static options => options.AllowStaleOnReadOnly = true),
        ("no memory read", static options => options.SkipMemoryCacheRead = true),
        ("no memory write", static options => options.SkipMemoryCacheWrite = true),
        ("no level read", static options => options.SkipDistributedCacheRead = true),
        ("no level write", static options => options.SkipDistributedCacheWrite = true),
        ("no level when stale", static options => options.SkipDistributedCacheReadWhenStale = true),
        ("no notice", static options => options.SkipBackplaneNotifications = true),
    ];

    private readonly string? _prefix = seed % 3 == 0 ? null : "shop:";

    public override Framework Framework => Framework.Fusion;

    public override void Register(IServiceCollection services, Twin twin)
    {
        IFusionCacheBuilder builder = services.AddSingleton<IMemoryCache, WatchedMemory>().AddFusionCache()
            .WithOptions(options =>
            {
                (options.CacheKeyPrefix, options.BackplaneChannelPrefix) = (_prefix, twin.Name);
                options.EnableBestPracticesAdvisor = false;
                options.WaitForInitialBackplaneSubscribe = true;
            })
            .WithDefaultEntryOptions(s_usual)
            .WithRegisteredMemoryCache()
            .TryWithRegisteredDistributedCache()
            .WithSystemTextJsonSerializer()
            .AsHybridCache();
        _ = twin.HasOurLine ? builder.WithNodeGroupsBackplane()
            : twin.RedisBackplanes is { } redis ? builder.WithBackplane(redis.Create())
            : IntendedDifferences.WithoutOurLine(builder);
    }

    protected override Step Call(Item item)
    {
        (string key, string[] tags, int home) = (item.Key, item.Tags, InstanceFor(item));
        (string? value, string tag, CancellationToken token) = (OneIn(10) ? null : DrawValue(), DrawTag(), DrawToken());
        (FusionCacheEntryOptions options, string names) = DrawOptions();
        string how = $"{key} {Twin.Describe(value)} ({names}; {token.IsCancellationRequested})";
        bool failSafe = OneIn(2);
        return Random.Next(14) switch
        {
            0 => Remove(item),
            1 => Do<IFusionCache>($"remove {how}", home, async cache => cache.Remove(key, options, token)),
            2 => Do<IFusionCache>($"expire {how}", home, cache => cache.ExpireAsync(key, options, token)),
            3 => Do<IFusionCache>($"remove tag {tag}", AnyInstance, cache => cache.RemoveByTagAsync(tag, token: token)),
            4 => Do<IFusionCache>($"clear {failSafe}", AnyInstance, cache => cache.ClearAsync(failSafe)),
            5 or 6 => Do<IFusionCache>($"set {how}", home, cache => cache.SetAsync(key, value, options, tags, token)),
            7 => Do<IFusionCache>($"set at once {how}", home, async cache => cache.Set(key, value, options, tags, token)),
            8 => Ask($"get {how}", home, cache => cache.GetOrDefaultAsync(key, "default", options, token)),
            9 => Ask($"get or set {how}", home, async cache => cache.GetOrSet(key, value, options, tags, token)),

            // The value for fail-safe can be in memory alone.
            10 when !IsShared => Fill($"fail {how}", static (_, _) => throw new IOException()),
            11 => Fill($"fill without a factory {how}", null!),
            _ => Fill($"fill {how}", (_, _) => Task.FromResult(value)),
        };

        Step Fill(string text, Func<FusionCacheFactoryExecutionContext<string?>, CancellationToken, Task<string?>> factory) =>
            Ask(text, home, cache => cache.GetOrSetAsync(key, factory, default, options, tags, token));
    }

    protected override Step LookUp(Item item) =>
        Ask(
            $"look up {item.Key}", InstanceFor(item), async cache => (await cache.TryGetAsync<string?>(item.Key)).GetValueOrDefault("none"));

    protected override Step Set(Item item)
    {
        string value = DrawValue();
        return Do<IFusionCache>(
            $"set {item.Key}", InstanceFor(item), cache => cache.SetAsync(item.Key, value, tags: item.Tags));
    }

    /// <summary>A <c>Set</c> during a factory for the same key is left out: what stays then depends on the
    /// instance that calls it.</summary>
    protected override Step ChangeDuringFactory(Item filled, Item changed)
    {
        (string value, string tag, bool isOfTag) = (DrawValue(), DrawTag(), OneIn(3));
        Step change = isOfTag ? Do<IFusionCache>($"remove tag {tag}", AnyInstance, cache => cache.RemoveByTagAsync(tag))
            : changed == filled || OneIn(2) ? Remove(changed)
            : Set(changed);
        string text = $"fill {filled.Key} around {change.Text} on {change.Instance}";
        return new Step(text, InstanceFor(filled), async (twin, services) =>
        {
            (IFusionCache cache, Gate query) = (services.GetRequiredService<IFusionCache>(), new());
            Task<string> reading = cache.GetOrSetAsync<string>(filled.Key, FillAsync, tags: filled.Tags).AsTask();
            await Task.WhenAny(reading, query.Reached);
            await twin.RunAsync(change);
            query.Open();
            string result = await reading;
            if (result == value && changed == filled && !isOfTag)
            {
                await IntendedDifferences.EndOvertakenFusionFillAsync(twin, cache, filled.Key);
            }

            return result;

            async Task<string> FillAsync(CancellationToken token)
            {
                await query.PassOnceAsync();
                return value;
            }
        });
    }

    private static Step Ask<T>(string text, int instance, Func<IFusionCache, ValueTask<T>> call) =>
        new(text, instance, async (_, services) => await call(services.GetRequiredService<IFusionCache>()));

    private Step Remove(Item item) =>
        Do<IFusionCache>($"remove {item.Key}", AnyInstance, cache => cache.RemoveAsync(item.Key));

    private (FusionCacheEntryOptions Options, string Names) DrawOptions()
    {
        FusionCacheEntryOptions options = s_usual.Duplicate();
        (string Name, Action<FusionCacheEntryOptions> Set)[] chosen =
            [.. (IsShared ? s_sharingOptions : s_allOptions).Where(_ => OneIn(6))];
        Array.ForEach(chosen, option => option.Set(options));
        return (options, string.Join(", ", chosen.Select(static option => option.Name)));
    }
}
