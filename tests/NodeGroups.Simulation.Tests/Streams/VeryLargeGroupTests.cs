using NodeGroups.Simulation;

namespace SimulationTests;

/// <summary>Above 256 members, only the neighbours of a publisher confirm its messages.</summary>
public sealed class VeryLargeGroupTests
{
    private const int Messages = 100;

    [Test]
    [Category("Slow")]
    public void Publisher_should_wait_for_the_receipts_of_a_few_members_and_lose_nothing()
    {
        using Simulation simulation = new(seed: 1, new SimulationOptions { CheckInvariants = false });
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(Enumerable.Range(0, 260).Select(i => $"n{i}"));
        simulation.Run(TimeSpan.FromSeconds(2));
        SimulatedNode publisher = nodes[7];
        int published = 0;

        for (int i = 0; i < Messages; i++)
        {
            publisher.All.Gossip("topic", new[] { (byte)i }, _ => published++);
        }

        Assert.That(published, Is.InRange(1, Messages / 4));
        simulation.Run(TimeSpan.FromSeconds(3));
        foreach (SimulatedNode node in nodes)
        {
            Assert.That(
                node.All.Received.Select(rumor => (int)rumor.Payload.Span[0]),
                Is.EqualTo(Enumerable.Range(0, Messages)));
        }

        Assert.That(publisher.Connections, Is.LessThan(64));
    }
}
