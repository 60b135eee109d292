using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching.Tests;

internal sealed class HybridCacheTests
{
    [Test]
    public async Task Set_should_evict_the_key_elsewhere_and_keep_it_here()
    {
        // No encoding of Unicode can carry this key.
        const string Key = "tea\ud800";
        await using Instances instances = new(Framework.Hybrid);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.ReadAsync(Key, "old");

        await one.Cache.SetAsync(Key, "set");
        await other.CatchUpWithAsync(one);
        await one.CatchUpWithAsync(other);

        Assert.That(await other.Cache.ReadAsync(Key, "new"), Is.EqualTo("new"));
        Assert.That(await one.Cache.ReadAsync(Key, "new"), Is.EqualTo("set"));
    }

    [TestCase(0)]
    [TestCase(20_000, Description = "The removal is forgotten before the factory ends.")]
    public async Task Read_after_a_removal_should_not_get_the_value_of_an_older_factory(int laterRemovals)
    {
        await using Instances instances = new(Framework.Hybrid);
        HybridCache cache = (await instances.StartAsync()).Cache;
        TaskCompletionSource<string> query = new();
        Task<string> before = cache.GetOrCreateAsync("tea", _ => new ValueTask<string>(query.Task)).AsTask();

        await cache.RemoveAsync(["tea", .. Enumerable.Range(0, laterRemovals).Select(static i => $"{i}")]);
        Task<string> after = cache.ReadAsync("tea", "new");
        query.SetResult("old");

        Assert.That(await Task.WhenAll(before, after), Is.EqualTo(["old", "new"]));
    }

    [Test]
    public async Task Removal_during_a_read_of_the_second_level_should_leave_no_old_value()
    {
        SecondLevel level = new();
        await using Instances instances = new(Framework.Hybrid, level);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await one.Cache.ReadAsync("tea", "old");
        TaskCompletionSource answer = new();
        level.AfterRead = _ => answer.Task;
        Task<string> reading = other.Cache.ReadAsync("tea", "unused");

        await one.Cache.RemoveAsync("tea");
        await other.CatchUpWithAsync(one);
        answer.SetResult();

        Assert.That(await reading, Is.EqualTo("old"));
        Assert.That(await other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Read_during_a_removal_from_the_second_level_should_leave_no_old_value()
    {
        SecondLevel level = new();
        await using Instances instances = new(Framework.Hybrid, level);
        HybridCache cache = (await instances.StartAsync()).Cache;
        await cache.ReadAsync("tea", "old");
        TaskCompletionSource removal = new();
        level.BeforeRemoval = _ => removal.Task;

        Task removing = cache.RemoveAsync("tea").AsTask();
        Assert.That(await cache.ReadAsync("tea", "unused"), Is.EqualTo("old"));
        removal.SetResult();
        await removing;

        Assert.That(await cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Removal_should_reach_the_others_although_the_second_level_fails()
    {
        SecondLevel level = new() { BeforeRemoval = static _ => throw new IOException("It is down.") };
        await using Instances instances = new(Framework.Hybrid, level);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        Task removed = other.Memory.WhenRemoved("tea");

        await Assert.ThatAsync(async () => await one.Cache.RemoveAsync("tea"), Throws.TypeOf<IOException>());

        await removed;
    }

    [Test]
    public async Task Keyed_cache_should_reach_only_the_caches_of_its_key()
    {
        await using Instances instances = new(static services =>
        {
            services.AddHybridCache().AddNodeGroups();
            services.AddKeyedHybridCache("prices").AddNodeGroups();
        });
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.ReadAsync("bread", "old", "food");
        await Prices(other).ReadAsync("tea", "old", "food");
        Task removed = other.Memory.WhenRemoved("last");

        await Prices(one).RemoveByTagAsync("food");
        await Prices(one).RemoveAsync("last");
        await removed;
        await other.CatchUpWithAsync(one);

        Assert.That(await Prices(other).ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(await other.Cache.ReadAsync("bread", "new"), Is.EqualTo("old"));

        static HybridCache Prices(Instance instance) =>
            instance.Host.Services.GetRequiredKeyedService<HybridCache>("prices");
    }

    [Test]
    public async Task Bad_key_should_throw_at_the_call()
    {
        await using Instances instances = new(Framework.Hybrid);
        HybridCache cache = instances.Create().Cache;

        await Assert.ThatAsync(async () => await cache.RemoveAsync((string)null!), Throws.ArgumentNullException);
        await Assert.ThatAsync(async () => await cache.RemoveByTagAsync((string)null!), Throws.ArgumentNullException);
        await Assert.ThatAsync(async () => await cache.SetAsync(new string('k', 5 << 20), 1), Throws.ArgumentException);
    }
}
