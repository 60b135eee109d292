using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.Caching.Tests;

internal enum Framework
{
    Hybrid,
    Fusion,
}

/// <summary>Registers and reads the real cache of a framework. Tests use both as <see cref="HybridCache"/>.</summary>
internal static class Frameworks
{
    /// <summary>Gets the message that makes each cache doubt its memory, as a loss does.</summary>
    public static ReadOnlyMemory<byte> ClearNotice { get; } = new byte[] { 1, 0, 0, 0, 0 };

    public static void AddCache(this IServiceCollection services, Framework framework, bool invalidatesOnSet = false)
    {
        if (framework == Framework.Hybrid)
        {
            services.AddHybridCache().AddNodeGroups();
            return;
        }

        services.AddFusionCache()
            .WithNodeGroupsBackplane(options => options.InvalidateOnSet = invalidatesOnSet)
            .WithCacheKeyPrefix("shop:")
            .WithOptions(static options =>
            {
                options.EnableBestPracticesAdvisor = false;
                options.InternalStrings.ClearRemoveTag = "everything";
                options.DefaultEntryOptions.Duration = TimeSpan.FromHours(1);
                options.DefaultEntryOptions.AllowBackgroundBackplaneOperations = false;
            })
            .TryWithRegisteredMemoryCache()
            .TryWithRegisteredDistributedCache()
            .WithSystemTextJsonSerializer()
            .AsHybridCache();
    }

    /// <summary>Returns the cached value of a key, or else caches and returns the given one.</summary>
    public static Task<string> ReadAsync(this HybridCache cache, string key, string otherwise, params string[] tags) =>
        cache.GetOrCreateAsync(
            key,
            _ => ValueTask.FromResult(otherwise),
            new HybridCacheEntryOptions { Expiration = TimeSpan.FromHours(1) },
            tags).AsTask();

    /// <summary>Reads with a factory that waits at a gate.</summary>
    public static Task<T> ReadAsync<T>(this HybridCache cache, string key, Gate query, T otherwise) =>
        cache.GetOrCreateAsync(key, async _ =>
        {
            await query.PassOnceAsync();
            return otherwise;
        }).AsTask();

    /// <summary>Returns the value of a key from either level, or null. It names no tags.</summary>
    public static Task<string?> PeekAsync(this HybridCache cache, string key) => cache.GetOrCreateAsync(
        key,
        static _ => ValueTask.FromResult<string?>(null),
        new HybridCacheEntryOptions { Flags = HybridCacheEntryFlags.DisableUnderlyingData }).AsTask();

    /// <summary>Returns the topic of the default cache or a named one, as the wire format gives it.</summary>
    public static Topic<ReadOnlyMemory<byte>> TopicOf(Framework framework, string? name = null)
    {
        (string word, string channel) = framework == Framework.Hybrid
            ? ("hybrid", name is null ? "HybridCache" : $"HybridCache:{name}")
            : ("fusion", $"{name ?? "FusionCache"}.Backplane:v2");
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(channel)));
        return Topic.CreateBytes($"nodegroups.cache.{word}.{hash[..16]}");
    }
}
