using System.Runtime.CompilerServices;

namespace NodeGroups.Gossip;

/// <summary>The floor of one origin that each <see cref="Witness"/> has shown.</summary>
[InlineArray(Count)]
internal struct WitnessFloors
{
    /// <summary>The number of witnesses. With one, a loss would pass along a ring; with two, along a tree.</summary>
    public const int Count = 2;

    private ulong _first;
}
