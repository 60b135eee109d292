using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Swarm;

namespace SimulationTests.Invariants;

/// <summary>Groups come and go at nodes whose handles of them no test has taken.</summary>
public sealed class ForgottenViewTests
{
    [Test]
    public void Group_that_returns_should_not_count_as_a_gap()
    {
        using Simulation simulation = new(1);
        simulation.AddNode("n0");
        SimulatedNode member = simulation.AddNode("n1");
        foreach (string name in new[] { "g", "h", "g" })
        {
            simulation.Run(TimeSpan.FromSeconds(2));
            member.Join(new GroupName(name));
            simulation.Run(TimeSpan.FromSeconds(2));
            member.Leave(new GroupName(name));
        }

        simulation.Run(TimeSpan.FromSeconds(2));
    }

    [Test]
    public void Defined_group_should_be_forgotten_with_its_definition()
    {
        using Simulation simulation = new(1);
        Forgotten forgotten = new();
        simulation.Invariants.Add(forgotten);
        SimulatedNode node = simulation.AddNode("n0");
        GroupName group = new("nobody");
        for (int i = 1; i <= 2; i++)
        {
            node.Execute(new DefineGroup(group, [], GroupGossipOptions.Default));
            node.Execute(new UndefineGroup(group));
            Assert.That(forgotten.Groups, Is.EqualTo(Enumerable.Repeat(group, i)));
        }
    }

    [TestCase(20024UL)]
    [TestCase(20029UL)]
    [TestCase(20090UL)]
    public void Small_clusters_should_be_safe_under_faults(ulong seed) =>
        SwarmRun.Run(seed, new SwarmOptions
        {
            MinimumNodes = 2,
            MaximumNodes = 3,
            SafetyPhase = TimeSpan.FromSeconds(60),
        });

    private sealed class Forgotten : IInvariant
    {
        public string Name => "notes what is forgotten";

        public List<GroupName> Groups { get; } = [];

        public string? Observe(Observation observation)
        {
            if (observation is ViewForgotten forgotten)
            {
                Groups.Add(forgotten.Group);
            }

            return null;
        }

        public string? Check(MonotonicTime now) => null;
    }
}
