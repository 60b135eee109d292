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
    public async Task Removal_should_count_although_its_publishers_clock_is_before_the_start()
    {
        Queue<TimeProvider> clocks = new([new Twin.ManualClock(), TimeProvider.System]);
        await using Instances instances =
            new(services => services.AddSingleton(clocks.Dequeue()).AddCache(Framework.Hybrid));
        Instance behind = await instances.StartAsync();
        await using ISubscription<ReadOnlyMemory<byte>> messages =
            behind.Node.All.Subscribe(Frameworks.TopicOf(Framework.Hybrid));
        Instance other = instances.Create();
        await other.Cache.ReadAsync("tea", "old");

        // Its second message is the greeting.
        await behind.Cache.RemoveAsync("tea");
        await other.Host.StartAsync();
        await messages.Where(message => message.Origin == behind.Node.Id).ElementAtAsync(1);
        await other.CatchUpWithAsync(behind);

        Assert.That(await other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
    }

    [TestCase(1, "set")]
    [TestCase(1000, null, Description = "The publisher's clock may be behind.")]
    public async Task Set_without_a_second_level_should_outlast_the_notice_of_an_earlier_removal(int delay, string? found)
    {
        Twin.ManualClock clock = new();
        await using Instances instances =
            new(services => services.AddSingleton<TimeProvider>(clock).AddCache(Framework.Hybrid));
        (Instance setter, Instance remover) = (await instances.StartAsync(), instances.Create());
        await remover.Cache.RemoveAsync("tea");
        clock.UtcNow += TimeSpan.FromMilliseconds(delay);

        await setter.Cache.SetAsync("tea", "set");
        await remover.Host.StartAsync();
        await setter.CatchUpWithAsync(remover);

        Assert.That(await setter.Cache.PeekAsync("tea"), Is.EqualTo(found));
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
    public async Task Read_after_a_second_removal_should_not_get_the_value_from_before_it()
    {
        await using Instances instances = new(Framework.Hybrid);
        HybridCache cache = (await instances.StartAsync()).Cache;
        (Gate first, Gate second) = (new(), new());
        Task<string> earliest = cache.ReadAsync("tea", first, "first");
        await cache.RemoveAsync("tea");
        Task<string> between = cache.ReadAsync("tea", second, "second");
        first.Open();
        await second.Reached;

        await cache.RemoveAsync("tea");
        Task<string> last = cache.ReadAsync("tea", "third");
        second.Open();

        Assert.That(await Task.WhenAll(earliest, between, last), Is.EqualTo(["first", "second", "third"]));
    }

    [Test]
    public async Task Callers_of_an_overtaken_factory_should_each_get_a_copy_of_its_value()
    {
        await using Instances instances = new(Framework.Hybrid);
        HybridCache cache = (await instances.StartAsync()).Cache;
        Gate query = new();
        Task<int[]>[] readers = [cache.ReadAsync("tea", query, new[] { 1 }), cache.ReadAsync("tea", query, new[] { 2 })];

        await cache.RemoveAsync("tea");
        query.Open();

        int[][] values = await Task.WhenAll(readers);
        Assert.That(values[1], Is.EqualTo([1]).And.Not.SameAs(values[0]));
    }

    [Test]
    public async Task Factory_that_removes_its_own_tag_should_be_cached([Values] bool hasSecondLevel)
    {
        await using Instances instances = new(Framework.Hybrid, hasSecondLevel ? new SecondLevel() : null);
        HybridCache cache = (await instances.StartAsync()).Cache;

        await cache.GetOrCreateAsync("tea", FillAsync, tags: ["drinks"]);

        Assert.That(await cache.PeekAsync("tea"), Is.EqualTo("filled"));

        async ValueTask<string> FillAsync(CancellationToken token)
        {
            await cache.RemoveByTagAsync("drinks", token);
            return "filled";
        }
    }

    [Test]
    public async Task Fill_whose_write_lands_after_a_removal_should_take_back_that_write_alone([Values] bool isSetSince)
    {
        SecondLevel level = new();
        await using Instances instances = new(Framework.Hybrid, level);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        (Gate write, Gate check) = (new(), new());
        level.BeforeWrite = _ => write.PassOnceAsync();
        await other.Cache.ReadAsync("tea", "old");
        await one.Cache.RemoveAsync("tea");
        await other.CatchUpWithAsync(one);
        level.BeforeRead = _ => check.PassOnceAsync();
        write.Open();
        await check.Reached;
        Task takenBack = one.Memory.WhenRemoved("tea");

        await (isSetSince ? one.Cache.SetAsync("tea", "set") : default);
        check.Open();
        await (isSetSince ? one.CatchUpWithAsync(other) : takenBack);

        Assert.That(await other.Cache.PeekAsync("tea"), Is.EqualTo(isSetSince ? "set" : null));
    }
}
