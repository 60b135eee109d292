using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Hashes a rumor's ID, so that all members choose the same trees and rings for the rumor.</summary>
/// <remarks>It is part of the protocol: members with another hash would build other trees and rings.</remarks>
internal static class RumorHash
{
    public static ulong Of(in RumorId rumor) => DeterministicRandom.Mix(Salt(rumor.Origin, rumor.Sequence));

    /// <summary>Gets the hash before it is mixed, to combine it with other values.</summary>
    public static ulong Salt(NodeId origin, ulong sequence) =>
        origin.High ^ DeterministicRandom.Mix(origin.Low + sequence);
}
