using NodeGroups.Delivery;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>Ten nodes get each publisher's messages in order, although they travel on different routes.</summary>
public sealed class MessageOrderTests
{
    [Test]
    public void A_first_burst_should_arrive_in_order([Range(1, 4)] int seed)
    {
        using StreamCluster cluster = new(10, seed: (ulong)seed);
        for (int i = 0; i < 10; i++)
        {
            cluster.Nodes[0].All.Gossip("burst", $"text {i}");
        }

        cluster.Run(5);
        Assert.That(
            cluster.Nodes.Select(node => StreamCluster.NumbersAt(node, cluster.Nodes[0])),
            Has.All.EqualTo(Enumerable.Range(1, 10)));
    }

    [Test]
    public void Streams_of_mixed_sizes_should_arrive_in_order([Values(0, 0.01, 0.1)] double loss) =>
        Assert.That(Stream(MessageOrder.Publisher, loss), Has.All.EqualTo(Enumerable.Range(1, 300)));

    [Test]
    public void The_order_of_arrival_should_deliver_the_same_messages_with_overtaking()
    {
        ulong[][] streams = Stream(MessageOrder.Arrival, loss: 0.01);
        Assert.That(streams.Select(static numbers => numbers.Order()), Has.All.EqualTo(Enumerable.Range(1, 300)));
        Assert.That(streams, Has.Some.Not.Ordered);
    }

    /// <summary>Lets two nodes publish, and returns the numbers that each node got from each of them.</summary>
    private static ulong[][] Stream(MessageOrder order, double loss)
    {
        using StreamCluster cluster = new(10, new SimulationOptions
        {
            Strategy = GroupGossipOptions.Default with { Order = order },
        });
        cluster.Simulation.Network.Loss = loss;
        SimulatedNode[] origins = cluster.Nodes[..2];
        for (int i = 1; i <= 300; i++)
        {
            byte[] payload = new byte[i % 100 == 50 ? 100_000 : i % 10 == 0 ? 2048 : 64];
            Array.Fill(payload, (byte)i);
            Array.ForEach(origins, origin => origin.All.Gossip("stream", payload));
            cluster.Run(0.001);
        }

        cluster.Run(40);
        return [.. cluster.Nodes.SelectMany(_ => origins, StreamCluster.NumbersAt)];
    }
}
