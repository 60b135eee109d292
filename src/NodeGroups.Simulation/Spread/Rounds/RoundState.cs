using System.Runtime.CompilerServices;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Tracks which nodes have the rumor in a trial of the gossip simulation (<see cref="SpreadModel"/>). Node 0 is the
/// origin, and nodes from <see cref="Live"/> on are dead. Targets are drawn uniformly, so it does not matter which
/// nodes are dead.
/// </summary>
/// <remarks>
/// Dead nodes are marked as having the rumor (informed) from the start, so that pushing needs no check for them.
/// </remarks>
internal sealed class RoundState(int nodes, int live)
{
    public int Nodes { get; } = nodes;

    public int Live { get; } = live;

    /// <summary>Gets or sets the number of informed nodes.</summary>
    public int Count { get; set; }

    public bool IsComplete => Count == Live;

    /// <summary>Gets the informed nodes in the order in which they were informed. There is a spare element, because
    /// <see cref="Inform"/> avoids a branch by always writing and only then deciding whether to count.</summary>
    public uint[] Order { get; } = new uint[nodes + 1];

    /// <summary>Gets one bit for each node: informed, or dead.</summary>
    public ulong[] Informed { get; } = new ulong[(nodes + 63) >> 6];

    public void Reset()
    {
        Array.Clear(Informed);
        for (int node = Live; node < Nodes; node++)
        {
            Informed[node >> 6] |= 1UL << node;
        }

        Informed[0] |= 1;
        Order[0] = 0;
        Count = 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool IsInformed(uint node) => ((Informed[node >> 6] >> (int)node) & 1) != 0;

    /// <summary>Informs a node unless it is informed or dead.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Inform(uint node)
    {
        ref ulong word = ref Informed[node >> 6];
        Order[Count] = node;
        Count += (int)((~word >> (int)node) & 1);
        word |= 1UL << (int)node;
    }
}
