namespace NodeGroups.Caching;

/// <summary>The local topic on which the distributed cache tells HybridCache and FusionCache that it has served stale
/// values, for example during a partition.</summary>
/// <remarks>Invalidations can arrive before the distributed cache has caught up, so those caches may have copied a
/// stale value again.</remarks>
internal static class StaleReadSignal
{
    /// <summary>Gets the topic, in the node's local group. Its messages are empty.</summary>
    public static Topic<ReadOnlyMemory<byte>> Topic { get; } = NodeGroups.Topic.CreateBytes("nodegroups.cache.late-changes");
}
