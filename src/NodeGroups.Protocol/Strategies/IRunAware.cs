namespace NodeGroups.Gossip;

/// <summary>
/// A gossip strategy that can make one routing decision for a run: consecutive rumors that arrived together.
/// </summary>
/// <remarks>
/// <para>The engine asks the strategy how many rumors of a run it would route alike, and passes it only the last of
/// those. If the strategy sends that payload to a member, the member gets all of those rumors.</para>
/// <para>Runs of duplicates are handled in the same way, unless the strategy has stored state for them. Such
/// duplicates, and rumors that arrived by repair, are passed one by one.</para>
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
