namespace NodeGroups;

/// <summary>The health of a node: whether it is ready for work, and whether it needs a restart. Immutable.</summary>
/// <param name="IsReady">Whether the node has joined, is not stopping, has no certificate that has expired, and is
/// not alone because others refuse its key or certificate. The failure of other members does not count: otherwise one
/// failure would take all nodes out of service.</param>
/// <param name="IsLive">Whether the node works or can still start. If not, its process needs a restart.</param>
/// <param name="IsAlone">Whether all other members have failed, as this node sees it.</param>
/// <param name="Description">A short text for people.</param>
public sealed record NodeHealth(bool IsReady, bool IsLive, bool IsAlone, string Description)
{
    /// <summary>Gets whether the environment has a cluster key that does not protect the node, because the program has
    /// its own transport that does not wrap TCP. The node can still be ready.</summary>
    public bool IgnoresKey { get; init; }

    /// <summary>Returns text for people.</summary>
    /// <returns>The description.</returns>
    public override string ToString() => Description;
}
