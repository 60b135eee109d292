using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>Every message since a member joined is delivered to it or reported as lost.</summary>
public sealed class LossReportTests
{
    [TestCase(10_000, 4)]
    [TestCase(10, 90)]
    [Sweep]
    public void A_member_cut_off_before_the_first_publication_should_report_what_it_missed(int perSecond, int seconds)
    {
        using StreamCluster cluster = new(3);
        SimulatedNode absent = cluster.Nodes[2];
        cluster.CutOff(absent);
        StreamPublisher publisher = cluster.Publish(cluster.Nodes[0], perSecond, seconds);
        cluster.Run(seconds);
        cluster.Simulation.Network.Heal();
        cluster.Run(120);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(absent.All.LostCount, Is.Positive);
            Assert.That(absent.All.ReceivedCount + absent.All.LostCount, Is.EqualTo(publisher.Published));
            Assert.That(absent.Counters.RumorsLost, Is.EqualTo(absent.All.LostCount));
        }
    }

    [Test]
    public void The_hole_of_a_dead_origin_should_be_reported_before_its_later_message([Values(3, 8)] int count)
    {
        using StreamCluster cluster = new(count, new SimulationOptions
        {
            Strategy = GroupGossipOptions.Default with { Strategy = GossipStrategies.FromName("broadcast")! },
        });
        SimulatedNode origin = cluster.Nodes[0];
        origin.All.Gossip("news", "one");
        cluster.Run(1);
        cluster.CutOff(origin);
        origin.All.Gossip("news", "two");
        cluster.Run(0.0001);
        cluster.Simulation.Network.Heal();
        origin.All.Gossip("news", "three");
        cluster.Run(0.0001);
        origin.Crash();
        cluster.Run(120);

        foreach (SimulatedNode node in cluster.Nodes[1..])
        {
            Assert.That(node.All.Received.Select(static r => r.Text), Is.EqualTo((string[])["one", "three"]));
            Assert.That(node.All.Losses.Select(static l => (l.First.Sequence, l.Count)), Is.EqualTo([(2UL, 1L)]));
            Assert.That(node.All.Losses[0].At, Is.LessThanOrEqualTo(node.All.Received[1].At));
        }
    }

    [Test]
    public void A_new_member_should_not_count_history_as_lost([Values] bool isStreaming)
    {
        using StreamCluster cluster = new(3, new SimulationOptions
        {
            Gossip = new GossipSettings { RetainedRumorsLimit = 256 },
        });
        StreamPublisher publisher = cluster.Publish(cluster.Nodes[0], 500, seconds: isStreaming ? 6 : 2);
        cluster.Run(3);
        SimulatedNode newcomer = cluster.Simulation.AddNode("new");
        cluster.Run(30);

        ulong[] numbers = StreamCluster.NumbersAt(newcomer, cluster.Nodes[0]);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(newcomer.All.Losses, Is.Empty);
            Assert.That(newcomer.Counters.RumorsLost, Is.Zero);
            Assert.That(numbers, Is.Ordered);
            Assert.That(numbers.LastOrDefault(), Is.EqualTo(publisher.Published));
        }
    }
}
