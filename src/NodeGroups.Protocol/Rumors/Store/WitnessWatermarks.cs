using System.Runtime.CompilerServices;

namespace NodeGroups.Gossip;

/// <summary>Holds, for one origin, the low watermark that each <see cref="Witness"/> (a member that this node checks
/// for lost rumors) has reported: the number up to which the witness has received or abandoned all rumors.</summary>
[InlineArray(Count)]
internal struct WitnessWatermarks
{
    /// <summary>The number of witnesses. With one, the report of a loss would spread along a ring; with two, it spreads
    /// along a tree.</summary>
    public const int Count = 2;

    private ulong _first;
}
