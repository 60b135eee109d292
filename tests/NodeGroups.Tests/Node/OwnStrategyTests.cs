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

    [Test]
    public async Task Log_should_name_a_function_that_returns_null()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);

        await node.JoinAsync("orders", new GroupOptions { Strategy = GossipStrategies.Custom("own", () => null!) });

        Assert.That(
            (await log.FirstAsync(1201)).Message,
            Does.Contain("group orders, strategy own: the callback that creates the strategy threw or returned null"));
    }

    [Test]
    public async Task Kept_context_should_refuse_to_act_between_calls([Values] bool isAfterRumor, [Values] bool throws)
    {
        Keeper keeper = new(throws);
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node");
        GossipStrategy strategy = GossipStrategies.Custom("own", () => keeper);
        IGroup group = await node.JoinAsync("orders", new GroupOptions { Strategy = strategy });
        if (isAfterRumor)
        {
            await group.GossipAsync(Topic.Create<int>("numbers"), 1);
        }

        node.Runtime.CatchUp();

        IGossipContext kept = keeper.Context!;
        Assert.That(() => kept.Send(node.Id, GossipMessage.Payload(default)), Throws.InvalidOperationException);
        Assert.That(() => kept.SetTimer(default, TimeSpan.Zero), Throws.InvalidOperationException);
        Assert.That(() => kept.ScheduleRound(TimeSpan.Zero), Throws.InvalidOperationException);
    }

    [Test]
    public void Configuration_should_name_a_strategy_that_code_adds_afterwards()
    {
        Keeper keeper = new(throws: false);
        NodeOptions options = Programs.Application([], services => services.AddNodeGroups(
            Programs.Section("GroupDefaults:Strategy=zones"),
            options => options.Strategies.Add(GossipStrategies.Custom("zones", () => keeper))));

        Assert.That(options.Validate, Throws.Nothing);
        Assert.That(options.GroupDefaults.Strategy.Name, Is.EqualTo("zones"));
        Assert.That(options.GroupDefaults.Strategy.Create(), Is.SameAs(keeper));
    }

    [Test]
    public void Configured_strategy_that_nobody_adds_should_stop_the_start([Values] bool addsDefault)
    {
        NodeOptions options = Programs.Application(
            [], services => services.AddNodeGroups(Programs.Section("GroupDefaults:Strategy=zones")));
        if (addsDefault)
        {
            options.Strategies.Add(options.GroupDefaults.Strategy);
        }

        Assert.That(options.Validate, Throws.TypeOf<NodeOptionsException>()
            .With.Message.Contains("NodeGroups:GroupDefaults:Strategy: 'zones'")
            .And.Message.Contains("NodeOptions.Strategies"));
    }

    private sealed class Keeper(bool throws) : IGossipStrategy
    {
        public IGossipContext? Context { get; private set; }

        public void OnViewChanged(GroupViewChange change, IGossipContext context) => Keep(context);

        public void OnRumor(in RumorHeader rumor, IGossipContext context) => Keep(context);

        private void Keep(IGossipContext context)
        {
            Context = context;
            if (throws)
            {
                throw new NotSupportedException();
            }
        }
    }

    private sealed class Strategy(Action<GroupViewChange> onView) : IGossipStrategy
    {
        public void OnViewChanged(GroupViewChange change, IGossipContext context) => onView(change);

        public void OnRumor(in RumorHeader rumor, IGossipContext context)
        {
        }
    }
}
