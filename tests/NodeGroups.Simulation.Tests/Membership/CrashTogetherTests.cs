using NodeGroups;
using NodeGroups.Simulation;

namespace SimulationTests;

/// <summary>Members of small clusters crash at the same moment, while their hosts refuse connections.</summary>
public sealed class CrashTogetherTests
{
    [Test]
    public void Survivors_should_notice_soon_that_half_of_them_crashed(
        [Values(3, 4, 6)] int members, [Range(1, 5)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = [.. Enumerable.Range(0, members).Select(i => simulation.AddNode($"n{i}"))];
        simulation.RunUntil(() => AllSee(nodes, members), TimeSpan.FromMinutes(1));
        simulation.Run(TimeSpan.FromSeconds(3));
        int crashed = members == 3 ? 2 : members / 2;
        foreach (SimulatedNode node in nodes[..crashed])
        {
            node.Crash();
        }

        simulation.RunUntil(() => AllSee(nodes[crashed..], members - crashed), TimeSpan.FromSeconds(4));
    }

    private static bool AllSee(SimulatedNode[] nodes, int members) =>
        Array.TrueForAll(nodes, node => node.All.View.Members.Count == members);
}
