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

    /// <summary>Returns the topic of the default cache, as the wire format gives it.</summary>
    public static Topic<ReadOnlyMemory<byte>> TopicOf(Framework framework)
    {
        (string word, string channel) =
            framework == Framework.Hybrid ? ("hybrid", "HybridCache") : ("fusion", "FusionCache.Backplane:v2");
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(channel)));
        return Topic.CreateBytes($"nodegroups.cache.{word}.{hash[..16]}");
    }
}
