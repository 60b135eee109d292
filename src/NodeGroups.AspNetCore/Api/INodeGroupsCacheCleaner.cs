namespace NodeGroups.Caching;

/// <summary>Removes many entries from the distributed cache on all instances. <c>AddNodeGroupsDistributedCache</c>
/// registers this service.</summary>
/// <remarks>The records of tags that HybridCache and FusionCache have removed are kept, and so are the in-memory caches
/// of those libraries. An entry that is written during the removal may or may not be removed.</remarks>
public interface INodeGroupsCacheCleaner
{
    /// <summary>Removes the entries whose keys start with a prefix.</summary>
    /// <param name="prefix">The prefix. It is case-sensitive, and no character has a special meaning.</param>
    /// <param name="cancellationToken">A token that cancels the removal.</param>
    /// <returns>The number of removed entries.</returns>
    /// <exception cref="ArgumentException">The prefix is null, empty or longer than the maximum key length, or contains
    /// an unpaired surrogate.</exception>
    /// <exception cref="InvalidOperationException">An instance did not respond, or runs a version that is too old, so
    /// some entries may remain. The message names each such instance.</exception>
    Task<long> ClearAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Removes all entries, which ends all sessions.</summary>
    /// <param name="cancellationToken">A token that cancels the removal.</param>
    /// <returns>The number of removed entries.</returns>
    /// <exception cref="InvalidOperationException">An instance did not respond, or runs a version that is too old, so
    /// some entries may remain. The message names each such instance.</exception>
    Task<long> ClearAllAsync(CancellationToken cancellationToken = default);
}
