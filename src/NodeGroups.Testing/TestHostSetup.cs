namespace NodeGroups.Testing;

/// <summary>Where a host stands in a test cluster, and how it finds the others. It also applies to restarts.</summary>
public sealed class TestHostSetup
{
    /// <summary>Gets the address of the host's node.</summary>
    /// <value>Null by default, for an address that no host has had.</value>
    /// <remarks>It may be the address of a host whose process has ended, as when a platform gives an address to the
    /// next container. The new host has its own disk, and none of the other host's cuts.</remarks>
    public NodeAddress? Address { get; init; }

    /// <summary>Gets the host's zone, such as a site or a data centre. The hosts of two zones share the
    /// <see cref="TestCluster.LinkBetween">link between them</see>.</summary>
    /// <value>Null by default: the host's frames pass no such link.</value>
    /// <remarks>It shapes only the network, and changes no option of the node.</remarks>
    public string? Zone { get; init; }

    /// <summary>Gets whether the node keeps the seed nodes and seed sources that the application gives it, as in
    /// production.</summary>
    /// <value>False by default: the cluster replaces them by the addresses of its hosts.</value>
    /// <remarks>A <see cref="NodeOptions.SeedsFolder"/> then exists in memory, and all hosts share it.</remarks>
    public bool KeepsSeeds { get; init; }

    /// <summary>Gets the size of the heap to which the node fits its default limits. Nothing enforces it.</summary>
    internal long HeapLimit { get; init; } = long.MaxValue;
}
