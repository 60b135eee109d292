using System.Threading.Channels;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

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
}
