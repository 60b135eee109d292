using System.Threading.Channels;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace NodeGroups.Caching.Tests;

internal sealed class FusionCacheTests
{
    [Test]
    public async Task Set_should_bring_its_value_through_the_second_level()
    {
        await using Instances instances = new(Framework.Fusion, new SecondLevel());
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.ReadAsync("tea", "old");

        one.Get<IFusionCache>().Set("tea", "set");
        await other.CatchUpWithAsync(one);

        Assert.That(other.Get<IFusionCache>().GetOrDefault<string>("tea"), Is.EqualTo("set"));
        Assert.That(one.Warnings, Is.Empty);
    }

    [Test]
    public async Task Cache_without_a_second_level_should_warn_that_fills_evict()
    {
        await using Instances instances =
            new(static services => services.AddCache(Framework.Fusion, invalidatesOnSet: true));
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.ReadAsync("tea", "old");

        await one.Cache.ReadAsync("tea", "filled");
        await other.CatchUpWithAsync(one);

        Assert.That(await other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(one.Warnings, Is.EqualTo([1950]));
    }

    [Test]
    public async Task Older_notice_should_not_undo_a_newer_one(
        [Values("drinks", "everything")] string tag, [Values] bool isNewerLocal)
    {
        await using Instances instances = new(Framework.Fusion);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        IFusionCache sender = one.Get<IFusionCache>();
        BackplaneMessage older =
            BackplaneMessage.CreateForEntrySet("third", $"shop:__fc:t:{tag}", DateTimeOffset.UtcNow.UtcTicks);
        await other.Cache.ReadAsync("tea", "old", "drinks");
        IFusionCache newer = isNewerLocal ? other.Get<IFusionCache>() : sender;
        await (tag == "drinks" ? newer.RemoveByTagAsync(tag).AsTask() : newer.ClearAsync(false).AsTask());
        await one.CatchUpWithAsync(other);

        await sender.Backplane!.PublishAsync(older, sender.DefaultEntryOptions);
        await other.CatchUpWithAsync(one);

        Assert.That(await other.Cache.ReadAsync("tea", "new", "drinks"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Doubt_should_keep_values_for_fail_safe([Values] bool hasTagging)
    {
        await using Instances instances = new(services => services.AddFusionCache()
            .WithNodeGroupsBackplane(static options => options.InvalidateOnSet = false)
            .WithRegisteredMemoryCache()
            .WithOptions(options => options.DisableTagging = !hasTagging)
            .WithDefaultEntryOptions(static options => options.SetDurationInfinite().SetFailSafe(true))
            .AsHybridCache());
        (Instance one, Instance other) = await instances.StartTwoAsync();
        IFusionCache cache = other.Get<IFusionCache>();
        await cache.SetAsync("tea", "old");

        await other.DoubtAsync(Framework.Fusion, one);

        Assert.That(await cache.GetOrDefaultAsync<string>("tea"), Is.Null);
        Assert.That(await cache.GetOrSetAsync<string>("tea", static _ => throw new IOException()), Is.EqualTo("old"));
        Assert.That(other.Warnings, Is.Empty);
    }

    [Test]
    public async Task Doubt_without_a_container_should_reach_only_memory([Values] bool skipsReadWhenStale)
    {
        await using Node node = await Node.StartAsync(new NodeOptions { TransportFactory = new InMemoryNetwork() });
        using FusionCache cache =
            new(new FusionCacheOptions { CacheKeyPrefix = "a:", WaitForInitialBackplaneSubscribe = true });
        cache.SetupDistributedCache(new SecondLevel(), new FusionCacheSystemTextJsonSerializer());
        cache.SetupBackplane(new NodeGroupsBackplane(node)).DefaultEntryOptions.Duration = TimeSpan.FromHours(1);
        cache.DefaultEntryOptions.SkipDistributedCacheReadWhenStale = skipsReadWhenStale;
        await cache.SetAsync("tea", "shared");
        await cache.SetAsync("tea", "in memory", static options => options.SkipDistributedCacheWrite = true);

        await DoubtAsync(node, cache);

        Assert.That(await cache.GetOrDefaultAsync<string>("tea"), Is.EqualTo("shared"));
    }

    [Test]
    public async Task Doubt_should_find_a_clearing_whose_notice_is_lost([Values] bool allowsFailSafe)
    {
        await using Instances instances = new(Framework.Fusion, new SecondLevel());
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.SetAsync("tea", "old");
        await other.Cache.PeekAsync("tea");
        await instances.Create().Get<IFusionCache>().ClearAsync(allowsFailSafe);
        Assert.That(await other.Cache.PeekAsync("tea"), Is.EqualTo("old"));

        await other.DoubtAsync(Framework.Fusion, one);

        Assert.That(await other.Cache.PeekAsync("tea"), Is.Null);
    }

    [Test]
    public async Task Doubt_should_spare_the_entries_of_others_in_the_same_memory()
    {
        await using Node node = await Node.StartAsync(new NodeOptions { TransportFactory = new InMemoryNetwork() });
        using MemoryCache memory = new(new MemoryCacheOptions());
        using FusionCache local = new(new FusionCacheOptions { CacheKeyPrefix = "local:" }, memory);
        using FusionCache cache =
            new(new FusionCacheOptions { CacheKeyPrefix = "a:", WaitForInitialBackplaneSubscribe = true }, memory);
        cache.SetupBackplane(new NodeGroupsBackplane(node));
        await local.SetAsync("tea", "set", TimeSpan.FromHours(1));
        string[] keys = [.. Enumerable.Range(0, 20).Select(static number => $"tea{number}")];
        foreach (string key in keys)
        {
            // The memory lists its keys in any order, and a foreign entry must not end the clearing.
            memory.Set($"a:own-{key}", "the application's");
            await cache.SetAsync(key, "old", TimeSpan.FromHours(1));
        }

        await DoubtAsync(node, cache);

        Assert.That(keys.Select(key => cache.GetOrDefault<string>(key)), Is.All.Null);
        Assert.That(await local.GetOrDefaultAsync<string>("tea"), Is.EqualTo("set"));
        Assert.That(memory.Get("a:own-tea0"), Is.EqualTo("the application's"));
    }

    [Test]
    public async Task Doubt_should_not_hide_the_second_level_from_a_read_that_skips_it_when_stale()
    {
        await using Instances instances = new(Framework.Fusion, new SecondLevel());
        (Instance one, Instance other) = await instances.StartTwoAsync();
        IFusionCache cache = other.Get<IFusionCache>();
        cache.DefaultEntryOptions.SetFailSafe(true).SkipDistributedCacheReadWhenStale = true;
        await cache.SetAsync("tea", "set");

        await other.DoubtAsync(Framework.Fusion, one);

        Assert.That(await cache.GetOrSetAsync("tea", "filled"), Is.EqualTo("set"));
    }

    [Test]
    public async Task Removal_of_a_tag_should_outlast_a_look_up_of_that_tag()
    {
        SecondLevel level = new();
        await using Instances instances = new(Framework.Fusion, level);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        using MetricCollector<long> received = other.Collect("received");
        await other.Cache.ReadAsync("tea", "old", "drinks");
        Gate lookUp = new();
        level.AfterRead =
            key => key.EndsWith("drinks", StringComparison.Ordinal) ? lookUp.PassOnceAsync() : Task.CompletedTask;
        Task reading = other.Cache.ReadAsync("tea", "new", "drinks");
        await lookUp.Reached;

        await one.Cache.RemoveByTagAsync("drinks");
        await other.CatchUpWithAsync(one);
        lookUp.Open();
        await Task.WhenAll(reading, received.WaitForMeasurementsAsync(2));

        Assert.That(await other.Cache.ReadAsync("tea", "new", "drinks"), Is.EqualTo("new"));
    }

    [Test]
    public async Task One_of_two_overlapping_sets_should_stay()
    {
        await using Instances instances = new(Framework.Fusion);
        Instance instance = await instances.StartAsync();
        IFusionCache cache = instance.Get<IFusionCache>();
        instance.Memory.Storing = () =>
        {
            instance.Memory.Storing = null;
            cache.Set("tea", "second");
        };

        await cache.SetAsync("tea", "first");

        Assert.That(await cache.GetOrDefaultAsync<string>("tea"), Is.EqualTo("first"));
    }

    [Test]
    public async Task Fill_that_a_set_has_overtaken_should_not_stay([Values] bool hasSecondLevel)
    {
        await using Instances instances = hasSecondLevel
            ? new(Framework.Fusion, new SecondLevel())
            : new(static services => services.AddCache(Framework.Fusion, invalidatesOnSet: true));
        (Instance one, Instance other) = await instances.StartTwoAsync();
        Gate query = new();
        Task reading = other.Cache.ReadAsync("tea", query, "old");

        await one.Cache.SetAsync("tea", "set");
        await other.CatchUpWithAsync(one);
        query.Open();
        await reading;

        Assert.That(await other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Fill_should_stay_although_another_one_is_stored_and_taken_back_during_it()
    {
        await using Instances instances = new(Framework.Fusion, new SecondLevel());
        (Instance one, Instance other) = await instances.StartTwoAsync();
        (Gate overtaken, Gate fresh) = (new(), new());
        Task first = one.Cache.ReadAsync("tea", overtaken, "old");
        await one.Cache.RemoveAsync("tea");
        Task second = other.Cache.ReadAsync("tea", fresh, "new");

        overtaken.Open();
        await first;
        await other.CatchUpWithAsync(one);
        fresh.Open();
        await second;

        Assert.That(await other.Cache.PeekAsync("tea"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Removal_during_a_factory_in_the_background_should_leave_no_old_value()
    {
        await using Instances instances = new(Framework.Fusion, new SecondLevel());
        (Instance one, Instance other) = await instances.StartTwoAsync();
        IFusionCache cache = other.Get<IFusionCache>();
        (TaskCompletionSource<string> query, TaskCompletionSource stored) = (new(), new());
        cache.Events.BackgroundFactorySuccess += (_, _) => stored.SetResult();
        FusionCacheEntryOptions impatient =
            cache.CreateEntryOptions().SetFailSafe(true).SetFactoryTimeouts(hardTimeout: TimeSpan.FromMilliseconds(1));
        await cache.GetOrSetAsync<string>("tea", (_, _) => query.Task, "meanwhile", impatient);

        await one.Cache.RemoveAsync("tea");
        await other.CatchUpWithAsync(one);
        query.SetResult("old");
        await stored.Task;

        Assert.That(await other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Backplanes_without_a_container_should_share_a_node_and_keep_channels_apart()
    {
        await using Node node = await Node.StartAsync(new NodeOptions { TransportFactory = new InMemoryNetwork() });
        Channel<string> calls = Channel.CreateUnbounded<string>();
        (NodeGroupsBackplane sender, NodeGroupsBackplane stranger, NodeGroupsBackplane receiver) =
            (new(node), new(node), new(node));
        receiver.Subscribe(Subscription("receiver", "ä b/c"));
        await stranger.SubscribeAsync(Subscription("stranger", "ä b/d"));
        stranger.Publish(BackplaneMessage.CreateForEntryRemove("stranger", "bread", 1), new FusionCacheEntryOptions());

        // FusionCache subscribes in the background, so it can publish first.
        sender.Publish(BackplaneMessage.CreateForEntryRemove("sender", "tea", 1), new FusionCacheEntryOptions());
        sender.Subscribe(Subscription("sender", "ä b/c"));
        string[] first = await calls.Reader.ReadAllAsync().Take(4).ToArrayAsync();
        await sender.UnsubscribeAsync();
        await node.All.GossipAsync(Frameworks.TopicOf(Framework.Fusion), new byte[] { 1, 0, 0, 0, 0 });
        sender.Subscribe(Subscription("again", "FusionCache.Backplane:v2"));

        Assert.That(first, Is.EquivalentTo(["receiver False", "stranger False", "sender False", "receiver tea"]));
        Assert.That(
            await calls.Reader.ReadAllAsync().Take(3).ToArrayAsync(),
            Is.EqualTo(["again False", "again __fc:t:!", "again True"]));
        Assert.That(() => receiver.Subscribe(Subscription("second", "x")), Throws.InvalidOperationException);
        Assert.That(() => sender.Publish(new BackplaneMessage(), new()), Throws.ArgumentException);

        BackplaneSubscriptionOptions Subscription(string id, string channel) => new(
            "cache",
            id,
            channel,
            connection => calls.Writer.TryWrite($"{id} {connection.IsReconnection}"),
            message => calls.Writer.TryWrite($"{id} {message.CacheKey}"),
            null,
            null);
    }

    /// <summary>Makes a cache without a container doubt its memory, and waits until it has done so.</summary>
    private static async Task DoubtAsync(Node node, FusionCache cache)
    {
        TaskCompletionSource received = new();
        cache.Events.Backplane.MessageReceived += (_, _) => received.TrySetResult();
        using FusionCache other = new(new FusionCacheOptions());

        await node.All.GossipAsync(Frameworks.TopicOf(Framework.Fusion), Frameworks.ClearNotice);
        await other.SetupBackplane(new NodeGroupsBackplane(node)).RemoveAsync("last");
        await received.Task;
    }
}
