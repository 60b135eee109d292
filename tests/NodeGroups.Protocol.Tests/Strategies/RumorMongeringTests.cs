using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

public sealed class RumorMongeringTests
{
    private static readonly GossipSettings NoEarlyRepair = new()
    {
        FirstRepairDelay = TimeSpan.FromSeconds(30),
        RepairInterval = TimeSpan.FromSeconds(30),
    };

    [TestCase(true, false, 1, 0.70, 0.92)]
    [TestCase(true, false, 2, 0.88, 0.99)]
    [TestCase(true, false, 4, 0.97, 1.00)]
    [TestCase(true, true, 4, 0.90, 1.00)]
    [TestCase(false, false, 3, 0.90, 0.97)]
    [TestCase(false, true, 5, 0.85, 1.00)]
    [Sweep]
    public void Rumor_mongering_should_miss_as_many_as_the_theory_predicts(
        bool usesFeedback, bool usesCoin, int k, double least, double most)
    {
        RumorMongeringOptions options = new() { UsesFeedback = usesFeedback, UsesCoin = usesCoin, K = k };
        GossipSwarm swarm = new(100, GossipStrategies.RumorMongering(options), 0, 1, settings: NoEarlyRepair);
        const int Rumors = 30;
        for (int i = 0; i < Rumors; i++)
        {
            swarm.Publish(i);
        }

        swarm.RunUntil(10);
        double coverage = swarm.Nodes.Sum(n => n.Delivered.Count) / (Rumors * 100.0);
        double sends = swarm.Totals.Payloads / (double)(Rumors * 100);
        GossipStrategy strategy = GossipStrategies.RumorMongering(options);
        TestContext.Out.WriteLine($"{strategy}: {coverage:F4} reached, {sends:F2} sends");
        Assert.That(coverage, Is.InRange(least, most));
        Assert.That(coverage, Is.EqualTo(1 - Math.Exp(-sends)).Within(0.03), "s = e^(-m), whatever the variant");
        Assert.That(swarm.Nodes.Sum(n => n.Counters.PayloadsRepaired), Is.Zero);
    }

    [Test]
    public void Stream_whose_feedback_takes_many_rounds_should_not_send_a_copy_in_each()
    {
        GossipSwarm swarm = new(
            20, GossipStrategies.RumorMongering(), loss: 0, seed: 1, minimumLatency: 100, maximumLatency: 110, NoEarlyRepair);
        for (int i = 1; i <= 100; i++)
        {
            swarm.Publish(0);
            swarm.RunUntil(i * 0.05);
        }

        swarm.RunUntil(10);

        // A round trip has ten rounds, which would add as many copies to the usual four.
        Assert.That(swarm.Totals.Payloads / (double)swarm.Totals.Deliveries, Is.LessThan(9));
    }
}
