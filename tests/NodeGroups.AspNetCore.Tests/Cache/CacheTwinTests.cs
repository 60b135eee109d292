using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Internal;
using Microsoft.Extensions.Options;
using NodeGroups.Tests;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The same calls at Microsoft's caches, and at any of three instances of ours.</summary>
/// <remarks>One difference is intended: our sliding entries live up to an eighth longer. So time passes in whole hours,
/// and no entry slides by whole hours.</remarks>
[Category(TwinRuns.Category)]
internal sealed class CacheTwinTests
{
    private static readonly string[] s_keys = ["", "a", "A", "a ", "ä", "a\0b", "😀"];

    [Test]
    public async Task Cache_should_answer_as_that_in_memory_does()
    {
        Calendar calendar = new();
        await CompareAsync(new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions { Clock = calendar })), calendar);
    }

    [Test]
    public async Task Cache_should_answer_as_Redis_does()
    {
        if (TwinRuns.Redis is null)
        {
            Assert.Ignore("TWIN_REDIS names no server.");
        }

        using RedisCache redis = new(new RedisCacheOptions { Configuration = TwinRuns.Redis, InstanceName = $"{Guid.NewGuid()}" });
        await CompareAsync(redis, new Calendar());
    }

    private static async Task CompareAsync(IDistributedCache twin, Calendar calendar)
    {
        await using CacheInstances instances = new(services => services.AddSingleton<TimeProvider>(calendar));
        List<IDistributedCache> ours = [];
        while (ours.Count < 3)
        {
            ours.Add(await instances.StartAsync<IDistributedCache>());
        }

        foreach (int seed in TwinRuns.Seeds(20))
        {
            await Task.WhenAll(s_keys.SelectMany(key => (Task[])[twin.RemoveAsync(key), ours[0].RemoveAsync(key)]));
            Random random = new(seed);
            for (int step = 0; step < 40; step++)
            {
                int call = random.Next();
                Assert.That(
                    await CallAsync(ours[random.Next(3)], new Random(call), calendar),
                    Is.EqualTo(await CallAsync(twin, new Random(call), calendar)),
                    $"Step {step}. {TwinRuns.HowToRepeat(seed)}");
                if (random.Next(8) == 0 && twin is MemoryDistributedCache)
                {
                    // No real hour is shorter than the way of a renewal. A write returns after the earlier renewals.
                    await Task.WhenAll(ours.Select(static cache => cache.RemoveAsync("barrier")));
                    calendar.UtcNow += TimeSpan.FromHours(1);
                }
            }
        }
    }

    private static async Task<byte[]?> CallAsync(IDistributedCache cache, Random random, Calendar calendar)
    {
        string key = s_keys[random.Next(s_keys.Length)];
        byte[] value = new byte[random.Next(4)];
        random.NextBytes(value);
        int kind = random.Next(3);
        DistributedCacheEntryOptions options = new()
        {
            SlidingExpiration = random.Next(2) == 0 ? TimeSpan.FromHours(1.5) : null,
            AbsoluteExpiration = kind == 0 ? calendar.UtcNow.AddHours(random.Next(1, 5)) : null,
            AbsoluteExpirationRelativeToNow = kind == 1 ? TimeSpan.FromHours(random.Next(1, 5)) : null,
        };
        switch (random.Next(9))
        {
            case 0:
                cache.Set(key, value, options);
                return null;
            case 1:
                await cache.SetAsync(key, value, options);
                return null;
            case 2:
                await cache.RemoveAsync(key);
                return null;
            case 3:
                await cache.RefreshAsync(key);
                return null;
            case 4 when cache is IBufferDistributedCache buffered:
                ArrayBufferWriter<byte> read = new();
                return await buffered.TryGetAsync(key, read) ? read.WrittenSpan.ToArray() : null;
            case 5:
                return cache.Get(key);
            default:
                return await cache.GetAsync(key);
        }
    }

    /// <summary>A date that only the test moves, with real timers.</summary>
    private sealed class Calendar : TimeProvider, ISystemClock
    {
        public DateTimeOffset UtcNow { get; set; } = DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => UtcNow;
    }
}
