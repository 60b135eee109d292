namespace NodeGroups.Caching;

/// <summary>
/// The node-local topic on which the distributed cache reports that it may have served stale values, for example during
/// a partition. HybridCache and FusionCache then clear their memory.
/// </summary>
/// <remarks>
/// If the distributed cache is their L2 cache, an invalidation can then arrive before the new value. They would reload
/// the old value, and keep it in memory.
/// </remarks>
internal static class StaleReadSignal
{
    /// <summary>Gets the topic, in the node's local group. Its messages are empty.</summary>
    public static Topic<ReadOnlyMemory<byte>> Topic { get; } = NodeGroups.Topic.CreateBytes("nodegroups.cache.late-changes");
}
