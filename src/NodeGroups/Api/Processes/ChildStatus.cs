namespace NodeGroups;

/// <summary>A child node in the status of its parent. Immutable.</summary>
/// <param name="Id">The child's ID.</param>
/// <param name="Name">The child's name.</param>
/// <param name="Address">The child's address.</param>
/// <param name="ProcessId">The child's process ID.</param>
public sealed record ChildStatus(NodeId Id, string Name, NodeAddress Address, int ProcessId);
