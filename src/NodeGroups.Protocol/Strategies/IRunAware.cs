namespace NodeGroups.Gossip;

/// <summary>A strategy that decides once for consecutive rumors which have arrived together.</summary>
/// <remarks>Of rumors that it treats alike, it is shown only the last, and a member that it sends this payload to gets
/// them all. The same holds for duplicates. Rumors that repair has brought, and duplicates of rumors with a state, are
/// shown one by one.</remarks>
internal interface IRunAware : IGossipStrategy
{
    /// <summary>Counts the consecutive rumors that it would treat like the first.</summary>
    /// <param name="first">The first rumor. The others have the same sender, hops and route.</param>
    /// <param name="count">The number of rumors; at least 2.</param>
    /// <param name="context">The group.</param>
    /// <returns>From 1 to <paramref name="count"/>.</returns>
    int CountAlike(in RumorHeader first, int count, IGossipContext context);
}
