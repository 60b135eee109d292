using System.Runtime.CompilerServices;

namespace NodeGroups.Gossip;

/// <summary>Holds, for one origin, the number up to which each witness has received or abandoned all rumors. A witness
/// is a member whose progress this node checks, so that the member learns of rumors that it has missed.</summary>
[InlineArray(Count)]
internal struct WitnessWatermarks
{
    /// <summary>The number of witnesses. With one, the report of a loss would spread along a ring; with two, it spreads
    /// along a tree.</summary>
    public const int Count = 2;

    private ulong _first;
}
