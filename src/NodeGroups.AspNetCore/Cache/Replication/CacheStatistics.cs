namespace NodeGroups.Caching;

/// <summary>Statistics of one instance's distributed cache, for metrics, logs and the health check.</summary>
/// <param name="Entries">The entries with a value.</param>
/// <param name="Bytes">The memory of entries and tombstones.</param>
/// <param name="Evictions">The values that were evicted so far.</param>
/// <param name="Writers">The number of present and former instances whose changes this copy tracks.</param>
/// <param name="IsServing">Whether reads need not wait.</param>
internal readonly record struct CacheStatistics(int Entries, long Bytes, long Evictions, int Writers, bool IsServing)
{
    /// <summary>Gets the part of the memory that the records of removed tags take.</summary>
    public long TagBytes { get; init; }

    /// <inheritdoc cref="TagRecords.HasForgotten"/>
    public bool HasForgottenTags { get; init; }

    /// <inheritdoc cref="CacheCopy.LateChanges"/>
    public long LateChanges { get; init; }

    /// <inheritdoc cref="CacheRecovery.IsCopyIncomplete"/>
    public bool IsCopyIncomplete { get; init; }
}
