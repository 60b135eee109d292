namespace NodeGroups.Testing;

/// <summary>Options for a host in a test cluster: its address, its zone, and how it finds the other hosts. The options
/// also apply when the host restarts.</summary>
public sealed class TestHostSetup
{
    /// <summary>Gets the address of the host's node.</summary>
    /// <value>Null by default, which assigns an address that no host has used.</value>
    /// <remarks>You can reuse the address of a host whose process has ended, as when a platform gives an address to the
    /// next container. The new host has its own disk, and does not inherit the other host's partitions.</remarks>
    public NodeAddress? Address { get; init; }

    /// <summary>Gets the host's zone, such as a site or a data centre. Traffic from one zone to another passes through
    /// a simulated link, which <see cref="TestCluster.LinkBetween"/> returns.</summary>
    /// <value>Null by default, so the host's frames do not pass through a link between zones.</value>
    /// <remarks>The zone affects only the simulated network, and does not change the node's options.</remarks>
    public string? Zone { get; init; }

    /// <summary>Gets whether the node uses the seed nodes and seed sources that the application configures, as it would
    /// in production.</summary>
    /// <value>False by default, so the cluster replaces the seed nodes and seed sources with the addresses of its
    /// hosts.</value>
    /// <remarks>If this property is true, a <see cref="NodeOptions.SeedsFolder"/> exists in memory, and all hosts share
    /// it.</remarks>
    public bool KeepsSeeds { get; init; }

    /// <summary>Gets the size of the heap to which the node fits its default limits. Nothing enforces it.</summary>
    internal long HeapLimit { get; init; } = long.MaxValue;
}
