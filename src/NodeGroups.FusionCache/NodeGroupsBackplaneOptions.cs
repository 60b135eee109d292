namespace NodeGroups.Caching;

/// <summary>Options of a <see cref="NodeGroupsBackplane"/>.</summary>
public sealed class NodeGroupsBackplaneOptions
{
    /// <summary>Gets or sets a value indicating whether storing an entry in
    /// <see href="../docs/caches.md#fusioncache">FusionCache</see> invalidates that entry on the other instances. Set
    /// this option to <c>false</c> if FusionCache has no L2 cache.</summary>
    /// <value>True by default.</value>
    /// <remarks>FusionCache reports the result of a factory in the same way as <c>Set</c>, so without an L2 cache,
    /// instances keep evicting each other's entries. If this option is false, removing a key, removing a tag and
    /// clearing the cache still reach all instances, but <c>Set</c> does not.</remarks>
    public bool InvalidateOnSet { get; set; } = true;
}
