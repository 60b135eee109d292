namespace NodeGroups.Gossip;

/// <summary>
/// A gossip strategy that can make one routing decision for a run: consecutive rumors that arrived together.
/// </summary>
/// <remarks>
/// Of the rumors that the strategy treats alike, the engine passes it only the last. If the strategy sends that payload
/// to a member, the member gets all of those rumors. The same applies to duplicates. Rumors that arrived by repair, and
/// duplicates of rumors that have strategy state, are passed one by one.
/// </remarks>
internal interface IRunAware : IGossipStrategy
{
    /// <summary>Counts the consecutive rumors that the strategy would route in the same way as the first.</summary>
    /// <param name="first">The first rumor. The others have the same sender, hops and route.</param>
    /// <param name="count">The number of rumors; at least 2.</param>
    /// <param name="context">The group.</param>
    /// <returns>From 1 to <paramref name="count"/>.</returns>
    int CountAlike(in RumorHeader first, int count, IGossipContext context);
}
