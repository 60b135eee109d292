using System.Numerics;

namespace NodeGroups.Gossip;

/// <summary>
/// The gossip strategy that sends payloads only on request. In each round, a node compares digests with random members,
/// and each side fetches the rumors that it lacks (Demers et al., 1987).
/// </summary>
/// <remarks>A node runs ⌈log2 n⌉ + 2 rounds after the latest new rumor.</remarks>
internal sealed class AntiEntropyStrategy(AntiEntropyOptions options) : IGossipStrategy
{
    private readonly DigestRounds _rounds = new(options.RoundInterval);

    public void OnRumor(in RumorHeader rumor, IGossipContext context) =>
        _rounds.Start(BitOperations.Log2((uint)Math.Max(1, context.MemberCount - 1)) + 3, context);

    public void OnRound(IGossipContext context) =>
        _rounds.Run(EffectiveFanout.PeersOf(options.Fanout, context), context);
}
