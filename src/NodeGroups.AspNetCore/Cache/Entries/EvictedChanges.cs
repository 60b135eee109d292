namespace NodeGroups.Caching;

/// <summary>Summarizes the changes of one writer that a copy of the distributed cache has evicted, and so cannot
/// forward.</summary>
/// <param name="Writer">The writer.</param>
/// <param name="Number">Their highest number. An instance that has the writer's changes up to it has missed none.</param>
/// <param name="Horizon">What they can have replaced.</param>
internal readonly record struct EvictedChanges(NodeId Writer, long Number, EvictionHorizon Horizon)
{
    public static EvictedChanges Of(CacheEntry entry) =>
        new(entry.Writer, entry.Number, new EvictionHorizon(entry.ChangedAt, entry.Version.Stamp));
}
