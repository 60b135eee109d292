namespace NodeGroups.Protocol;

/// <summary>A node that has added itself to a self-registration list, such as the seeds folder.</summary>
/// <remarks>It is a class, because the collections of a struct would have to be compiled at each startup.</remarks>
/// <param name="Address">Its address. Once the node has exited, any other program may have that address.</param>
/// <param name="Id">Its ID; none if the list does not show it.</param>
/// <param name="IsRunning">Whether the list proves that the node is still running.</param>
internal sealed record RegisteredSeed(NodeAddress Address, NodeId Id, bool IsRunning);
