using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>Members that were declared dead may live behind a network cut: the others contact them at a fixed
/// rate.</summary>
public sealed class LostMembersTests
{
    private const int ContactsPerInterval = 16;
    private static readonly TimeSpan Interval = new MembershipSettings().RejoinInterval;

    [Test]
    [Sweep]
    public void Halves_without_a_seed_node_should_unite_within_the_rejoin_interval_after_a_cut_of_an_hour(
        [Values(1, 2, 10)] int half, [Range(1, 6)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = TestNodes.Start(simulation, 1 + (2 * half));
        nodes[0].Crash();
        simulation.Run(TimeSpan.FromSeconds(10));
        simulation.Network.Partition(nodes[1..(1 + half)], nodes[(1 + half)..]);
        simulation.Run(TimeSpan.FromHours(1));
        Assert.That(nodes[1].All.View.Members, Has.Count.EqualTo(half));
        simulation.Network.Heal();
        simulation.RunUntil(() => TestNodes.AreWhole(nodes), Interval);
    }

    [TestCase(4, 2)]
    [TestCase(20, 2)]
    [TestCase(20, 14)]
    [TestCase(60, 30)]
    public void Search_should_cost_a_fixed_number_of_messages_however_many_are_lost(int count, int lost)
    {
        using Simulation simulation = new(1);
        Contacts contacts = new();
        simulation.Invariants.Add(contacts);
        SimulatedNode[] nodes = TestNodes.Start(simulation, count);
        Array.ForEach(nodes[^lost..], node => node.Crash());
        simulation.Run(TimeSpan.FromMinutes(2));
        long before = contacts.Total;
        simulation.Run(10 * Interval);

        // The pauses are up to a quarter shorter than the interval.
        Assert.That(contacts.Total - before, Is.InRange(1, 14 * ContactsPerInterval));
    }

    private sealed class Contacts : IInvariant
    {
        public string Name => "counts the messages to addresses";

        public long Total { get; private set; }

        public string? Observe(Observation observation)
        {
            Total += observation is MessageSent { Message: Ping { Sequence: uint.MaxValue } } ? 1 : 0;
            return null;
        }

        public string? Check(MonotonicTime now) => null;
    }
}
