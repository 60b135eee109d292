using System.Collections.Concurrent;

namespace NodeGroups.Tests;

/// <summary>What an application's strategy gets from a real node, and what the log says about its mistakes.</summary>
internal sealed class OwnStrategyTests
{
    [Test]
    public async Task First_view_of_each_group_should_have_the_tags_of_the_options()
    {
        ConcurrentDictionary<string, GroupView> first = new();
        GossipStrategy strategy = GossipStrategies.Custom(
            "own", () => new Strategy(change => first.TryAdd(change.Group.Value, change.Current)));
        await using MemoryCluster cluster = new();

        Node node = await cluster.StartAsync("node", options =>
        {
            options.Tags["rack"] = "7";
            options.GroupDefaults = new GroupOptions { Strategy = strategy };
        });
        await node.JoinAsync("orders");

        Assert.That(first.Keys, Is.EquivalentTo(["all", "local", "orders"]));
        Assert.That(
            first.Values.Select(view => view.Find(node.Id)?.Tags.GetValueOrDefault("rack")), Is.All.EqualTo("7"));
    }

    [Test]
    public async Task Log_should_have_the_exception_of_a_strategy([Values] bool isInFactory)
    {
        InvalidOperationException failure = new("No rack.");
        GossipStrategy strategy =
            GossipStrategies.Custom("own", () => isInFactory ? throw failure : new Strategy(_ => throw failure));
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);

        await node.JoinAsync("orders", new GroupOptions { Strategy = strategy });

        Assert.That((await log.FirstAsync(1201)).Exception, Is.SameAs(failure));
    }

    private sealed class Strategy(Action<GroupViewChange> onView) : IGossipStrategy
    {
        public void OnViewChanged(GroupViewChange change, IGossipContext context) => onView(change);

        public void OnRumor(in RumorHeader rumor, IGossipContext context)
        {
        }
    }
}
