namespace NodeGroups.Experiments;

/// <summary>What one node of a cluster costs at rest.</summary>
/// <param name="Members">The size of the cluster.</param>
/// <param name="Connections">Its open connections.</param>
/// <param name="BytesPerSecond">What it sends.</param>
/// <param name="HeapKiB">Its managed memory.</param>
internal sealed record NodeCost(int Members, double Connections, double BytesPerSecond, double HeapKiB);
