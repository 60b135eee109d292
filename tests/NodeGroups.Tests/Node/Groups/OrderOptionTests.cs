using Microsoft.Extensions.Configuration;
using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Each member chooses for itself how it receives.</summary>
internal sealed class OrderOptionTests
{
    private static readonly GroupOptions s_own =
        new() { Order = MessageOrder.Arrival, SlowReceivers = SlowReceiverPolicy.HoldPublishers };

    [Test]
    public void Protocol_should_get_the_order_and_the_patience_with_silent_members()
    {
        GroupGossipOptions usual = new GroupOptions().ToGossip();
        GroupGossipOptions own = s_own.ToGossip();

        Assert.That((usual.Order, usual.AwaitsSilentMembers), Is.EqualTo((MessageOrder.Publisher, false)));
        Assert.That((own.Order, own.AwaitsSilentMembers), Is.EqualTo((MessageOrder.Arrival, true)));
    }

    [Test]
    public async Task Unknown_order_should_be_refused_and_change_nothing()
    {
        GroupOptions invalid = new() { Order = (MessageOrder)7 };
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");

        Assert.That(
            async () => await node.JoinAsync("g", invalid, cluster.Token),
            Throws.TypeOf<ArgumentOutOfRangeException>());
        Assert.That(node.Context.Groups.HeldCount, Is.Zero);
        Assert.That(
            () => cluster.StartAsync("beta", options => options.GroupDefaults = invalid),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains("GroupDefaults.Order"));
    }

    [TestCase("arrival", MessageOrder.Arrival, 0)]
    [TestCase("total", MessageOrder.Publisher, 1)]
    public void Order_should_be_read_from_the_configuration(string text, MessageOrder order, int problems)
    {
        NodeOptions options = new();
        IConfiguration configuration =
            new ConfigurationBuilder().AddInMemoryCollection([new("Node:GroupDefaults:Order", text)]).Build();

        OptionsReader.Read(configuration.GetSection("Node"), options);

        Assert.That(options.GroupDefaults.Order, Is.EqualTo(order));
        Assert.That(options.ConfigurationProblems, Has.Exactly(problems).Items);
    }

    [Test]
    public async Task Member_that_adopts_the_options_of_a_group_should_keep_how_it_receives()
    {
        await using MemoryCluster cluster = new();
        Node first = await cluster.StartAsync("first");
        await first.JoinAsync("g", new GroupOptions { Fanout = Fanout.Parse("7") }, cluster.Token);
        Node second = await cluster.StartAsync("second", options => options.GroupDefaults = s_own);

        await second.JoinAsync("g", null, cluster.Token);

        GroupOptions adopted = second.Context.Groups.GetOrAdd("g").Options;
        Assert.That(
            (adopted.Fanout.ToString(), adopted.Order, adopted.SlowReceivers),
            Is.EqualTo(("7", s_own.Order, s_own.SlowReceivers)));
    }
}
