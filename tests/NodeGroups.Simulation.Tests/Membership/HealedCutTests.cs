using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>A third of a cluster is cut off. When the cut ends, each side reports members of the other as
/// dead.</summary>
public sealed class HealedCutTests
{
    /// <summary>What becomes of the frames that are sent across a cut.</summary>
    public enum CutKind
    {
        /// <summary>They are lost.</summary>
        Dropping,

        /// <summary>They arrive when the cut ends, as on a connection that outlives it.</summary>
        Delaying,

        /// <summary>A firewall refuses their connections, as the machine of a killed process does.</summary>
        Refusing,
    }

    /// <summary>The cuts last up to three times as long as a member has to object.</summary>
    [TestCase(12, CutKind.Dropping, 1)]
    [TestCase(12, CutKind.Delaying, 1, Category = "Slow")]
    [TestCase(12, CutKind.Refusing, 1, Category = "Slow")]
    [TestCase(48, CutKind.Dropping, 2)]
    [TestCase(48, CutKind.Delaying, 2)]
    [TestCase(48, CutKind.Refusing, 10)]
    [TestCase(120, CutKind.Dropping, 12, Category = SoakAttribute.Categories)]
    [TestCase(120, CutKind.Delaying, 12, Category = SoakAttribute.Categories)]
    [Sweep]
    public void Cut_of_any_length_should_remove_no_member_on_its_own_side(int count, CutKind kind, int step)
    {
        double longest = 3 * new MembershipSettings().SuspicionMultiplier * Math.Log10(count);
        Dictionary<int, int> deathsByLength = [];
        for (int seconds = 2; seconds < longest + 2; seconds += step)
        {
            deathsByLength[seconds] = CountDeathsOnOwnSide(count, kind, seconds);
        }

        Assert.That(deathsByLength.Where(run => run.Value > 0), Is.Empty);
    }

    [Test]
    [Explicit("The release check runs it.")]
    public void HealedCutCampaign([Values(48, 120)] int count, [Values] CutKind kind) =>
        Cut_of_any_length_should_remove_no_member_on_its_own_side(count, kind, step: 1);

    [Test]
    [Sweep]
    public void Killed_process_should_be_known_within_half_a_second(
        [Values(12, 48, 120)] int count, [Range(1, 3)] int seed)
    {
        using Simulation simulation = Create(seed);
        SimulatedNode[] nodes = StartAndRest(simulation, count);

        nodes[^seed].Crash();
        simulation.Run(TimeSpan.FromSeconds(0.5));

        Assert.That(TestNodes.AreWhole(nodes), Is.True);
    }

    private static Simulation Create(int seed) =>
        new Simulation((ulong)seed, new SimulationOptions { CheckInvariants = false });

    private static SimulatedNode[] StartAndRest(Simulation simulation, int count)
    {
        SimulatedNode[] nodes = [.. Enumerable.Range(0, count).Select(i => simulation.AddNode($"n{i}"))];
        simulation.Run(TimeSpan.FromSeconds(40));
        Assert.That(TestNodes.AreWhole(nodes), Is.True, "before the fault");
        return nodes;
    }

    private static int CountDeathsOnOwnSide(int count, CutKind kind, int seconds)
    {
        using Simulation simulation = Create(seconds);
        SimulatedNode[] nodes = StartAndRest(simulation, count);
        Cut cut = new(simulation, nodes[..^(count / 3)], nodes[^(count / 3)..]);
        simulation.Invariants.Add(cut);

        cut.Start(kind);
        simulation.Run(TimeSpan.FromSeconds(seconds));
        cut.End();
        simulation.Run(TimeSpan.FromSeconds(40));

        Assert.That(TestNodes.AreWhole(nodes), Is.True, $"after a cut of {seconds} s");
        return cut.DeathsOnOwnSide;
    }

    private sealed class Cut(Simulation simulation, SimulatedNode[] one, SimulatedNode[] other) : IInvariant
    {
        private readonly Dictionary<NodeId, SimulatedNode> _nodes = one.Concat(other).ToDictionary(node => node.Id);
        private readonly HashSet<NodeId> _side = [.. one.Select(node => node.Id)];
        private bool _refuses;

        public string Name => "counts deaths, and refuses connections";

        public int DeathsOnOwnSide { get; private set; }

        public void Start(CutKind kind)
        {
            _refuses = kind == CutKind.Refusing;
            if (kind != CutKind.Delaying)
            {
                simulation.Network.Partition(one, other);
                return;
            }

            foreach (SimulatedNode here in one)
            {
                foreach (SimulatedNode there in other)
                {
                    simulation.Network.Hold(here, there);
                    simulation.Network.Hold(there, here);
                }
            }
        }

        public void End()
        {
            _refuses = false;
            simulation.Network.Heal();
        }

        public string? Observe(Observation observation)
        {
            if (observation is ViewChanged changed)
            {
                DeathsOnOwnSide += changed.Change.Failed.Count(member => !Divides(changed.Observer, member.Id));
            }
            else if (_refuses && observation is MessageSent { To.Id.IsNone: false } sent
                && Divides(sent.From.Id, sent.To.Id))
            {
                simulation.Schedule(
                    TimeSpan.FromMilliseconds(1),
                    () => _nodes[sent.From.Id].Execute(new ReportPeerSignal(sent.To, PeerSignal.Refused)));
            }

            return null;
        }

        public string? Check(MonotonicTime now) => null;

        private bool Divides(NodeId node, NodeId peer) => _side.Contains(node) != _side.Contains(peer);
    }
}
