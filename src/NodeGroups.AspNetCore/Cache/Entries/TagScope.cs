namespace NodeGroups.Caching;

/// <summary>The values that the record of a removed tag can invalidate.</summary>
internal enum TagScope
{
    /// <summary>The values that have the format of HybridCache, and tags.</summary>
    HybridCache,

    /// <summary>The values whose keys have the version that FusionCache adds, as in <c>v2:</c>.</summary>
    FusionCache,

    /// <summary>All values with a fixed expiry, because FusionCache was told to add no version to its keys.</summary>
    Unversioned,
}
