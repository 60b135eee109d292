using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>A member that has gone silent is suspected first, and may object.</summary>
public sealed class SuspectedMemberTests
{
    [Test]
    public void Silent_member_should_have_the_configured_time_to_object(
        [Values(2, 3, 10, 30)] int count, [Range(1, 3)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = TestNodes.Start(simulation, count);
        NodeId silent = nodes[^1].Id;
        simulation.Network.Partition(nodes[..^1], nodes[^1..]);
        simulation.RunUntil(
            () => nodes[..^1].Any(node => node.All.View.Find(silent)?.Status == MemberStatus.Suspect),
            TimeSpan.FromMinutes(1));
        MonotonicTime suspected = simulation.Now;
        simulation.RunUntil(
            () => nodes[..^1].Any(node => !node.All.View.Contains(silent)), TimeSpan.FromMinutes(1));

        MembershipSettings settings = new();
        TimeSpan configured = settings.ProbeInterval * settings.SuspicionMultiplier * Math.Max(1, Math.Log10(count));
        Assert.That(simulation.Now - suspected, Is.GreaterThanOrEqualTo(configured));
    }
}
