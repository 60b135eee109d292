namespace NodeGroups.Caching;

/// <summary>Removes many entries of the distributed cache, on all instances. <c>AddNodeGroupsDistributedCache</c>
/// registers it.</summary>
/// <remarks>The entries in which HybridCache and FusionCache record the removal of a tag stay, and so do their first
/// levels. An entry that is written meanwhile may stay or go.</remarks>
public interface INodeGroupsCacheCleaner
{
    /// <summary>Removes the entries whose keys start with a text.</summary>
    /// <param name="prefix">The text. Case matters, and no character has a special meaning.</param>
    /// <param name="cancellationToken">Ends the removal early.</param>
    /// <returns>The number of removed entries.</returns>
    /// <exception cref="ArgumentException">The prefix is null, empty or longer than a key, or has half a surrogate
    /// pair.</exception>
    /// <exception cref="InvalidOperationException">An instance does not answer or is too old, so entries may be left. The
    /// message names each.</exception>
    Task<long> ClearAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Removes all entries, and so ends all sessions.</summary>
    /// <param name="cancellationToken">Ends the removal early.</param>
    /// <returns>The number of removed entries.</returns>
    /// <exception cref="InvalidOperationException">An instance does not answer or is too old, so entries may be left. The
    /// message names each.</exception>
    Task<long> ClearAllAsync(CancellationToken cancellationToken = default);
}
