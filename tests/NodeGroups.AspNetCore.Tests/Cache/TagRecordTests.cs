using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;
using NodeGroups.Testing;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.ManualInstance;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>More tags are removed than the cache can remember. The real frameworks write and read its copies.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class TagRecordTests
{
    /// <summary>Their records alone exceed the limit.</summary>
    private const int ManyTags = 5000;

    private static readonly DistributedCacheEntryOptions s_session = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };
    private static readonly DistributedCacheEntryOptions s_ticket = new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromDays(60) };

    /// <summary>FusionCache reads the system's clock.</summary>
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };

    public enum Framework
    {
        Hybrid,
        Fusion,
        FusionWithSuffix,
        FusionWithoutVersion,
    }

    [Test]
    public async Task Import_should_keep_sessions_and_revive_no_value([Values] Framework framework)
    {
        (ManualInstance instance, ManualInstance other, ManualInstance successor) = (new(1, _clock), new(2, _clock), new(3, _clock));
        instance.Set("session", "cart", s_session);
        instance.Set("ticket", "user", s_ticket);
        HybridCache cache = Open(instance, framework);
        await cache.SetAsync(Key, "old", tags: ["order"]);
        other.CatchUp(instance);

        await cache.RemoveByTagAsync("order");
        await RemoveManyAsync(cache);
        other.CatchUp(instance);
        successor.CatchUp(other);

        foreach (ManualInstance reader in (ManualInstance[])[instance, other, successor])
        {
            Assert.That(await ReadAsync(reader, framework), Is.EqualTo("new"));
            Assert.That(reader.Read("session"), Is.EqualTo("cart"));
            Assert.That(reader.Read("ticket"), framework == Framework.FusionWithoutVersion ? Is.Null : Is.EqualTo("user"));
            Assert.That(reader.Copy.Log.Bytes, Is.LessThan(Limit / 7));
        }
    }

    [Test]
    public Task Each_instance_should_log_once_that_records_are_forgotten() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartWithAsync(
            cluster, 2, static services => services.AddNodeGroupsDistributedCache(static cache => cache.BytesLimit = 1 << 20));

        Assert.That(await RemoveAsync(0, 100), Is.Zero);
        Assert.That(await RemoveAsync(100, 1000), Is.EqualTo(2));
        Assert.That(await RemoveAsync(1100, 200), Is.EqualTo(2));

        async Task<int> RemoveAsync(int first, int count)
        {
            await Task.WhenAll(Enumerable.Range(first, count).Select(tag => Cache(hosts[0]).SetAsync($"__MSFT_HCT__{tag}", new byte[8], s_ticket)));
            await cluster.DelayAsync(Seconds(2));
            return cluster.FindEvents(EventIds.CacheTagsForgotten).Length;
        }
    });

    [Test]
    public async Task Value_that_arrives_after_its_record_is_forgotten_should_not_return([Values] Framework framework)
    {
        (ManualInstance instance, ManualInstance late) = (new(1, _clock), new(2, _clock));
        await Open(late, framework).SetAsync(Key, "old", tags: ["order"]);
        HybridCache cache = Open(instance, framework);
        await cache.RemoveByTagAsync("order");
        await RemoveManyAsync(cache);

        instance.CatchUp(late);

        Assert.That(await ReadAsync(instance, framework), Is.EqualTo("new"));
    }

    [Test]
    public async Task Value_of_a_factory_that_outlasts_its_record_should_not_return([Values] Framework framework)
    {
        (ManualInstance instance, ManualInstance factory) = (new(1, _clock), new(2, _clock));
        await Open(factory, framework).SetAsync(Key, "old", tags: ["order"]);
        CacheEntry made = factory.Copy.Log.After(0).Single();
        HybridCache cache = Open(instance, framework);
        await cache.RemoveByTagAsync("order");
        await RemoveManyAsync(cache);

        _clock.Advance(TimeSpan.FromMinutes(4));
        instance.Copy.Write(made.Key, made.Value, s_ticket, instance.Now);

        Assert.That(instance.Read(made.Key), Is.Null);
    }

    [Test]
    public async Task Page_should_have_no_value_whose_record_is_forgotten()
    {
        (ManualInstance instance, ManualInstance released) = (new(1, _clock), new(2, _clock));
        HybridCache cache = Open(instance, Framework.Hybrid);
        await cache.SetAsync(Key, "old", tags: ["order"]);
        await RemoveManyAsync(cache);

        released.CatchUp(instance);

        Assert.That(released.Copy.Log.Find(Key), Has.Property("Value").Null);
    }

    [Test]
    public async Task Values_without_tags_and_later_ones_should_stay_with_HybridCache()
    {
        ManualInstance instance = new(1, _clock);
        HybridCache cache = Open(instance, Framework.Hybrid);
        await cache.SetAsync("untagged", "old");
        await RemoveManyAsync(cache);
        await cache.SetAsync(Key, "old", tags: ["order"]);

        Assert.That(await ReadAsync(instance, Framework.Hybrid), Is.EqualTo("old"));
        Assert.That(instance.Read("untagged"), Is.Not.Null);
    }

    [TestCase("__MSFT_HCT__*")]
    [TestCase("v2:shop:__fc:t:!")]
    [TestCase("__fc:t:*:v2")]
    public void Removal_of_all_should_stay_and_no_number_of_them_should_fill_the_cache(string record)
    {
        ManualInstance instance = new(1, _clock);
        instance.Set(record, "removed");

        for (int i = 0; i < ManyTags; i++)
        {
            instance.Set($"v2:tenant{i}:__fc:t:!", "removed");
        }

        Assert.That(instance.Read(record), Is.Not.Null);
        Assert.That(instance.Copy.Log.Bytes, Is.LessThan(Limit / 6));
    }

    [Test]
    public async Task Records_should_make_room_for_the_largest_value()
    {
        ManualInstance instance = new(1, _clock);
        await RemoveManyAsync(Open(instance, Framework.Hybrid));

        instance.Set(Key, new string('x', Limit - 1000));

        Assert.That(instance.Read(Key), Is.Not.Null);
    }

    [Test]
    public async Task Record_of_a_clock_that_is_far_ahead_should_not_hide_later_values()
    {
        (ManualInstance instance, ManualInstance wrong) = (new(1, _clock), new(2, new FakeTimeProvider(_clock.Start.AddYears(1))));
        wrong.Set("__MSFT_HCT__wrong", "removed");
        instance.CatchUp(wrong);
        HybridCache cache = Open(instance, Framework.Hybrid);
        await RemoveManyAsync(cache);

        _clock.Advance(2 * CacheLimits.ClockSkew);
        await cache.SetAsync(Key, "old", tags: ["order"]);

        Assert.That(await ReadAsync(instance, Framework.Hybrid), Is.EqualTo("old"));
    }

    [Test]
    public void Watermark_should_not_be_left_to_its_writer()
    {
        (ManualInstance source, ManualInstance asker, ManualInstance writer) = (new(1, _clock), new(2, _clock), new(3, _clock));
        asker.CatchUp(source, writer);
        writer.Set(TagFormats.KeyOfWatermark(TagScope.HybridCache), string.Empty);
        source.CatchUp(writer);

        Assert.That(asker.Pull(source).Parts, Has.Count.EqualTo(1));
    }

    /// <summary>With this limit, the records of 70 minutes would fill the cache.</summary>
    [TestCase(0.25)]
    [TestCase(30, Category = "Soak")]
    public void One_removed_tag_a_second_should_keep_all_users_and_level_memory(double days)
    {
        (ManualInstance instance, ManualInstance other) = (new(1, _clock), new(2, _clock));
        string[] users = [.. Enumerable.Range(0, 20).Select(static i => $"ticket{i}")];
        Array.ForEach(users, user => instance.Set(user, "user", s_ticket));

        for (int second = 0; second < days * TimeSpan.SecondsPerDay; second++)
        {
            _clock.Advance(Seconds(1));
            instance.Set($"__MSFT_HCT__order:{second}", "12345678", s_ticket);
            if (second % 300 == 0)
            {
                other.CatchUp(instance);
                instance.CatchUp(other);
                instance.Sweep();
                Assert.That(users.Select(other.Read), Is.All.Not.Null);
                Assert.That(Math.Max(instance.Copy.Log.Bytes, other.Copy.Log.Bytes), Is.LessThan(Limit / 7));
            }
        }
    }

    private static async Task RemoveManyAsync(HybridCache cache)
    {
        for (int i = 0; i < ManyTags; i++)
        {
            await cache.RemoveByTagAsync($"order:{i}");
        }
    }

    /// <summary>Reads as a new process does, which has no first level yet.</summary>
    private async Task<string> ReadAsync(ManualInstance instance, Framework framework) =>
        await Open(instance, framework).GetOrCreateAsync(Key, static _ => ValueTask.FromResult("new"), tags: ["order"]);

    private HybridCache Open(ManualInstance instance, Framework framework)
    {
        IServiceCollection services = new ServiceCollection().AddSingleton<TimeProvider>(_clock)
            .AddSingleton<IDistributedCache>(new SecondLevel(instance));
        if (framework == Framework.Hybrid)
        {
            services.AddHybridCache();
        }
        else
        {
            services.AddFusionCache().WithSerializer(new FusionCacheSystemTextJsonSerializer()).WithRegisteredDistributedCache()
                .WithDefaultEntryOptions(static entry => entry.Duration = TimeSpan.FromHours(1))
                .WithOptions(options => options.DistributedCacheKeyModifierMode = framework switch
                {
                    Framework.FusionWithSuffix => CacheKeyModifierMode.Suffix,
                    Framework.FusionWithoutVersion => CacheKeyModifierMode.None,
                    _ => CacheKeyModifierMode.Prefix,
                })
                .AsHybridCache();
        }

        return services.BuildServiceProvider().GetRequiredService<HybridCache>();
    }

    private sealed class SecondLevel(ManualInstance instance) : IDistributedCache
    {
        public byte[]? Get(string key) => instance.Copy.Read(key, instance.Now, out _);

        public Task<byte[]?> GetAsync(string key, CancellationToken token = default) => Task.FromResult(Get(key));

        public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => instance.Copy.Write(key, value, options, instance.Now);

        public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
        {
            Set(key, value, options);
            return Task.CompletedTask;
        }

        public void Remove(string key) => instance.Remove(key);

        public Task RemoveAsync(string key, CancellationToken token = default)
        {
            Remove(key);
            return Task.CompletedTask;
        }

        public void Refresh(string key) => Get(key);

        public Task RefreshAsync(string key, CancellationToken token = default) => GetAsync(key, token);
    }
}
