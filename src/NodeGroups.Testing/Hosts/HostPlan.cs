using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>The settings with which a process of a test host is started.</summary>
/// <param name="Name">The host's name.</param>
/// <param name="Endpoint">The host's network endpoint.</param>
/// <param name="Application">Builds the application.</param>
/// <param name="Seeds">The seed nodes; null for the application's own.</param>
/// <param name="Random">The random number generator of this process.</param>
/// <param name="ClockOffset">Returns how far the host's clock is ahead of the cluster's.</param>
/// <param name="Disk">The host's files.</param>
/// <param name="HeapLimit">The heap limit that the node sees, in bytes.</param>
internal sealed record HostPlan(
    string Name,
    Endpoint Endpoint,
    HostApplication Application,
    IReadOnlyList<NodeAddress>? Seeds,
    DeterministicRandom Random,
    Func<TimeSpan> ClockOffset,
    HostDisk Disk,
    long HeapLimit);
