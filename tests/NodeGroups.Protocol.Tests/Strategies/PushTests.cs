using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

public sealed class PushTests
{
    private static readonly GossipSettings NoEarlyRepair = new()
    {
        FirstRepairDelay = TimeSpan.FromSeconds(30),
        RepairInterval = TimeSpan.FromSeconds(30),
    };

    [TestCase(1)]
    [TestCase(4)]
    public void Newly_informed_node_should_send_a_rumor_once_to_the_fan_out(int fanout)
    {
        GossipSwarm swarm = new(
            60, GossipStrategies.Push(Fanout.Constant(fanout)), 0, 1, settings: NoEarlyRepair);
        swarm.Publish(3);
        swarm.RunUntil(10);
        Assert.That(swarm.Nodes, Has.All.Matches<GossipProbe>(
            n => n.Counters.PayloadsSent == n.Delivered.Count * fanout));
    }

    [TestCase(2)]
    [TestCase(4)]
    public void Push_should_miss_as_many_as_the_theory_predicts(int fanout)
    {
        const int Rumors = 40;
        GossipSwarm swarm = new(
            100, GossipStrategies.Push(Fanout.Constant(fanout)), 0, 1, settings: NoEarlyRepair);
        for (int i = 0; i < Rumors; i++)
        {
            swarm.Publish(i);
            swarm.RunUntil(0.02 * (i + 1));
        }

        swarm.RunUntil(10);
        double[] sizes = [.. PushChain.FinalSizes(100, 100, fanout, 0)];
        double mean = sizes.Select((share, size) => share * size).Sum();
        double deviation = Math.Sqrt(sizes.Select((share, size) => share * (size - mean) * (size - mean)).Sum());
        double reached = swarm.Nodes.Sum(n => n.Delivered.Count) / (double)Rumors;
        Assert.That(reached, Is.EqualTo(mean).Within(4 * deviation / Math.Sqrt(Rumors)), "the exact chain");
    }

    [Test]
    public void Rumors_within_milliseconds_should_go_to_the_same_members_while_these_stay()
    {
        GossipProbe node = new(0);
        GroupGossipOptions push = new(GossipStrategies.Push(), Fanout.Constant(3));
        node.SetView(push, [.. Enumerable.Range(0, 60)]);
        NodeId[] first = ReceiversAt(1);
        Assert.That(ReceiversAt(1.009), Is.EqualTo(first).And.Length.EqualTo(3));
        Assert.That(ReceiversAt(1.01), Is.Not.EquivalentTo(first));

        int[] left = [.. Enumerable.Range(0, 60).Where(i => !ReceiversAt(1.011).Contains(GossipProbe.IdOf(i)))];
        node.SetViewAt(1.012, push, left);
        Assert.That(ReceiversAt(1.012), Has.Length.EqualTo(3), "none to a member that is gone");

        NodeId[] ReceiversAt(double seconds)
        {
            node.Sent.Clear();
            node.PublishAndAcknowledge(seconds);
            return [.. node.Sent.Where(sent => sent.Message is RumorMessage).Select(sent => sent.To.Id)];
        }
    }
}
