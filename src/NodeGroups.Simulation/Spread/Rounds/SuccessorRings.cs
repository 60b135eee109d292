using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Stores each node's successor on several random rings, for the ring strategy of the gossip simulation
/// (<see cref="SpreadModel"/>).
/// </summary>
/// <remarks>
/// If there are as many rings as other nodes, they are not random: each node gets all others as successors, because a
/// real node with that fan-out sends to all.
/// </remarks>
internal sealed class SuccessorRings(int nodes, int rings)
{
    /// <summary>Gets the successors, by ring and node.</summary>
    public uint[][] Successors { get; } = [.. Enumerable.Range(0, rings).Select(_ => new uint[nodes])];

    /// <summary>Draws each ring from all permutations that are a single cycle (Sattolo, 1986).</summary>
    public void Draw(ref RandomState random)
    {
        if (Successors.Length > 0 && Successors.Length == Successors[0].Length - 1)
        {
            NameAllOthers();
            return;
        }

        foreach (uint[] ring in Successors)
        {
            for (int i = 0; i < ring.Length; i++)
            {
                ring[i] = (uint)i;
            }

            for (int i = ring.Length - 1; i > 0; i--)
            {
                uint j = random.Below((uint)i);
                (ring[i], ring[j]) = (ring[j], ring[i]);
            }
        }
    }

    private void NameAllOthers()
    {
        uint nodes = (uint)Successors[0].Length;
        for (uint ring = 0; ring < nodes - 1; ring++)
        {
            for (uint node = 0; node < nodes; node++)
            {
                Successors[ring][node] = (node + ring + 1) % nodes;
            }
        }
    }
}
