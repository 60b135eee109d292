using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>Members leave in order and start again at their addresses, one soon after another.</summary>
public sealed class RollingRestartTests
{
    [TestCase(1, 5, Description = "The nodes have few connections yet.")]
    [TestCase(2, 45, Description = "The nodes have reached their neighbours.", Category = SoakAttribute.Categories)]
    [Category("Slow")]
    public void Members_that_left_should_never_be_reported_as_failed(int seed, int age)
    {
        using Simulation simulation =
            new((ulong)seed, new SimulationOptions { CheckInvariants = false });
        Failures failures = new();
        simulation.Invariants.Add(failures);
        simulation.AddNode("first");
        IReadOnlyList<SimulatedNode> nodes =
            simulation.AddJoinedNodes(Enumerable.Range(1, 250).Select(number => $"n{number}"));
        simulation.Run(TimeSpan.FromSeconds(age));
        foreach (SimulatedNode node in nodes.Take(100))
        {
            node.LeaveCluster();
            simulation.Schedule(TimeSpan.FromMilliseconds(100), node.Restart);
            simulation.Run(TimeSpan.FromMilliseconds(50));
        }

        simulation.RunUntil(() => TestNodes.AreWhole(simulation.Nodes), TimeSpan.FromSeconds(30));
        Assert.That(failures.Count, Is.Zero);
    }

    private sealed class Failures : IInvariant
    {
        public string Name => "counts failures";

        public int Count { get; private set; }

        public string? Observe(Observation observation)
        {
            Count += observation is ViewChanged changed ? changed.Change.Failed.Count : 0;
            return null;
        }

        public string? Check(MonotonicTime now) => null;
    }
}
