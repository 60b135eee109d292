namespace NodeGroups.Caching;

/// <summary>Which values in the distributed cache the removal of a HybridCache or FusionCache tag can
/// invalidate.</summary>
internal enum TagScope
{
    /// <summary>The tagged values in HybridCache's format.</summary>
    HybridCache,

    /// <summary>The values whose keys have the version that FusionCache adds, as in <c>v2:</c>.</summary>
    FusionCache,

    /// <summary>All values with a fixed expiry, because FusionCache was told to add no version to its keys.</summary>
    Unversioned,
}
