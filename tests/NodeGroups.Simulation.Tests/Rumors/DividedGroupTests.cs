using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Streams;

namespace SimulationTests.Rumors;

/// <summary>Faults that divide a group, while other nodes keep the cluster whole.</summary>
public sealed class DividedGroupTests
{
    private const string Group = "g";

    [Test]
    [Sweep(HasDistinctCases = true)]
    public void Messages_should_be_delivered_or_reported_soon_after_the_fault(
        [Values("1+1", "3+3", "1+6", "6+1")] string sides,
        [Values(80, 25, 58, 700)] int seconds,
        [Values] bool isOneWay)
    {
        int[] sizes = [.. sides.Split('+').Select(int.Parse)];
        using Division division = new(sizes[0], sizes[1], seed: (ulong)seconds);
        division.Cut(isOneWay);
        division.Publish();
        division.HealAfter(seconds);

        Assert.That(division.Told, Is.All.EqualTo(10));
        Assert.That(division.Far.Select(node => node.Group(Group).LostCount), Is.All.AtMost(seconds < 40 ? 0 : 10));
    }

    [TestCase(1, 1, 40)]
    [TestCase(1, 39, 80, Category = SoakAttribute.Categories)]
    [TestCase(20, 20, 80, Category = SoakAttribute.Categories)]
    [Category("Slow")]
    public void A_large_cluster_should_report_as_soon(int near, int far, int others)
    {
        using Division division = new(near, far, others);
        division.Cut();
        division.Publish();
        division.HealAfter(80);

        Assert.That(division.Told, Is.All.EqualTo(10));
    }

    [Test]
    public void Messages_of_a_publisher_that_has_left_should_be_counted([Values] bool leavesCluster)
    {
        using Division division = new(2, 3);
        division.Cut();
        division.Publish();
        division.Cluster.Run(1);
        division.Near[0].Execute(leavesCluster ? new LeaveCluster() : new LeaveGroup(Group));
        division.HealAfter(80);

        Assert.That(division.Told, Is.All.EqualTo(10));
    }

    [Test]
    public void A_publisher_that_leaves_as_the_fault_ends_should_hand_its_messages_over()
    {
        using Division division = new(1, 1);
        division.Cut();
        division.Publish();
        division.Cluster.Run(15);
        division.Cluster.Simulation.Network.Heal();
        division.Near[0].LeaveCluster();
        division.Cluster.Run(1);

        Assert.That(division.Far[0].Group(Group).ReceivedCount, Is.EqualTo(10));
    }

    [Test]
    public void Joins_that_look_like_a_merge_should_not_turn_a_loss_into_history()
    {
        using Division division = new(1, 1);
        division.Cut();
        division.Publish();
        division.Cluster.Run(80);
        division.Cluster.Simulation.Network.Heal();
        Array.ForEach(division.Cluster.Nodes[^2..], node => node.Join(Group));
        division.Cluster.Run(20);

        Assert.That(division.Told, Is.All.EqualTo(10));
        Assert.That(division.Cluster.Nodes[^2..].Select(node => node.Counters.RumorsLost), Is.All.Zero);
    }

    [Test]
    public void A_receiver_should_find_its_loss_without_the_help_of_the_publisher()
    {
        using Division division = new(1, 1);
        division.Cluster.Simulation.Network.IsIgnored =
            (node, message) => node == division.Far[0] && message is GossipDigest { WantsReply: true };
        division.Cut();
        division.Publish();
        division.HealAfter(80);

        Assert.That(division.Told, Is.All.EqualTo(10));
    }

    [Test]
    [Sweep]
    public void One_working_link_should_bring_the_messages_during_the_fault([Range(4, 8)] int seed)
    {
        using Division division = new(15, 1, others: 16, (ulong)seed);
        division.Cluster.Simulation.Network.Partition(division.Near[..^1], division.Far);
        division.Publish();
        division.Cluster.Run(60);

        Assert.That(division.Far[0].Group(Group).ReceivedCount, Is.EqualTo(10));
    }

    private sealed class Division : IDisposable
    {
        public Division(int near, int far, int others = 2, ulong seed = 1)
        {
            // With so many helpers, one of them is outside the group, and no member is suspected.
            SimulationOptions options = new() { Membership = new MembershipSettings { IndirectProbes = 16 } };
            Cluster = new StreamCluster(near + far + others, options, seed);
            Near = Cluster.Nodes[..near];
            Far = Cluster.Nodes[near..(near + far)];
            Array.ForEach(Cluster.Nodes[..(near + far)], node => node.Join(Group));
            Cluster.Run(30);
        }

        public StreamCluster Cluster { get; }

        /// <summary>Gets the publisher's side.</summary>
        public SimulatedNode[] Near { get; }

        public SimulatedNode[] Far { get; }

        public IEnumerable<long> Told =>
            Far.Select(node => node.Group(Group).ReceivedCount + node.Group(Group).LostCount);

        public void Cut(bool isOneWay = false)
        {
            Cluster.Simulation.Network.PartitionOneWay(Near, Far);
            if (!isOneWay)
            {
                Cluster.Simulation.Network.PartitionOneWay(Far, Near);
            }
        }

        public void Publish()
        {
            for (int i = 0; i < 10; i++)
            {
                Near[0].Group(Group).Gossip("news", "text");
            }
        }

        public void HealAfter(int seconds)
        {
            Cluster.Run(seconds);
            Cluster.Simulation.Network.Heal();
            Cluster.Run(20);
            Assert.That(Cluster.Simulation.Coverage.Deaths, Is.Zero);
        }

        public void Dispose() => Cluster.Dispose();
    }
}
