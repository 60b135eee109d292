using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>Streams of one publisher with <c>auto</c>: light ones go to every member directly, others do not.</summary>
public sealed class AutoStreamTests
{
    [TestCase(50, 64, 1_000)]
    [TestCase(100, 64, 200)]
    [TestCase(25, 1_024, 1_000)]
    [TestCase(100, 1_024, 1_024)]
    [TestCase(100, 64, 16_384)]
    [Sweep]
    public void Light_stream_should_go_to_all_directly(int members, int bytes, int perSecond)
    {
        (SimulatedNode publisher, int published) = Stream(members, bytes, perSecond, loss: 0);
        Assert.That(publisher.Counters.RumorsBroadcast, Is.GreaterThan(0.8 * published));
        Assert.That(publisher.Counters.PayloadsSent, Is.GreaterThan(0.8 * published * (members - 1)));
    }

    [TestCase(100, 4_096, 256)]
    [TestCase(101, 64, 200)]
    [Sweep]
    public void Heavy_or_wide_stream_should_cost_its_publisher_no_more_than_an_inner_node_of_a_tree(
        int members, int bytes, int perSecond)
    {
        (SimulatedNode publisher, int published) = Stream(members, bytes, perSecond, loss: 0);
        Assert.That(publisher.Counters.RumorsBroadcast, Is.Zero);
        Assert.That(publisher.Counters.PayloadsSent, Is.LessThan((8 * published) + members));
    }

    [Test]
    [Category("Slow")]
    public void Stream_should_have_a_second_route_where_messages_are_lost()
    {
        (SimulatedNode publisher, _) = Stream(20, 64, 100, loss: 0.15);
        Assert.That(publisher.Counters.MessageLoss, Is.AtLeast(0.02));
        Assert.That(publisher.Counters.RumorsBroadcast, Is.Zero);
    }

    private static (SimulatedNode Publisher, int Published) Stream(int members, int bytes, int perSecond, double loss)
    {
        using Simulation simulation = new(seed: 5, new SimulationOptions { CheckInvariants = false });
        SimulatedNode[] nodes = [.. simulation.AddJoinedNodes(Enumerable.Range(0, members).Select(i => $"n{i}"))];
        simulation.Network.Loss = loss;
        simulation.Run(TimeSpan.FromMinutes(loss > 0 ? 6 : 0.2));
        int published = Math.Min(perSecond, 2_000);
        TimeSpan interval = TimeSpan.FromSeconds(1) / perSecond;
        for (int i = 0; i < published; i++)
        {
            nodes[0].All.Gossip("t", new byte[bytes]);
            simulation.Run(interval);
        }

        simulation.Run(TimeSpan.FromSeconds(2));
        Assert.That(nodes.Select(node => node.All.ReceivedCount), Is.All.EqualTo(published));
        return (nodes[0], published);
    }
}
