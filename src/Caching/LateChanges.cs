namespace NodeGroups.Caching;

/// <summary>How the distributed cache tells the caches in front of it that it has served old values, as during a partition.
/// Invalidations can arrive before it has caught up, so those caches may have copied such a value again.</summary>
internal static class LateChanges
{
    /// <summary>Gets the topic, in the node's local group. Its messages are empty.</summary>
    public static Topic<ReadOnlyMemory<byte>> Topic { get; } = NodeGroups.Topic.CreateBytes("nodegroups.cache.late-changes");
}
