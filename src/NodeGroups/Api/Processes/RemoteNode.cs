namespace NodeGroups;

/// <summary>A child node that another member started on request. Immutable.</summary>
/// <param name="Id">The child's ID.</param>
/// <param name="Name">The child's name.</param>
/// <param name="Address">The child's address.</param>
/// <param name="ProcessId">The child's process ID on the parent's machine.</param>
public sealed record RemoteNode(NodeId Id, string Name, NodeAddress Address, int ProcessId);
