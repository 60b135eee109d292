namespace NodeGroups.Caching;

/// <summary>
/// Summarizes the changes from one writing instance that a copy of the distributed cache has evicted, and so cannot
/// forward.
/// </summary>
/// <param name="Writer">The instance that made the changes.</param>
/// <param name="Number">The highest sequence number of the evicted changes. An instance that has the writer's changes
/// up to this number has missed none.</param>
/// <param name="Horizon">Selects the entries that the changes may have replaced.</param>
internal readonly record struct EvictedChanges(NodeId Writer, long Number, EvictionHorizon Horizon)
{
    public static EvictedChanges Of(CacheEntry entry) =>
        new(entry.Writer, entry.Number, new EvictionHorizon(entry.ChangedAt, entry.Version.Stamp));
}
