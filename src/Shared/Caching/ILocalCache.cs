namespace NodeGroups.Caching;

/// <summary>This instance's HybridCache or FusionCache, as the target of received invalidations.</summary>
/// <remarks>No method may change the L2 cache, which is shared and which the publisher has already changed. The
/// exception is to undo this instance's own write of a value that is known to be stale.</remarks>
internal interface ILocalCache
{
    /// <summary>Reports that invalidations can arrive from now on.</summary>
    ValueTask OnConnectedAsync();

    /// <summary>Applies an invalidation, without publishing. Calls start in order, but may overlap.</summary>
    /// <returns>False if the invalidation is damaged or unknown.</returns>
    ValueTask<bool> ApplyAsync(Invalidation invalidation);

    /// <summary>Invalidates all entries in memory, without publishing.</summary>
    ValueTask ClearAsync();
}
