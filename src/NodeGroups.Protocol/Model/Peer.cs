namespace NodeGroups.Protocol;

/// <summary>A node to which messages can be sent.</summary>
/// <param name="Id">
/// Its id. <see cref="NodeId.None"/> stands for any node that listens at the address: a seed node, or a member of a
/// defined group that has not been reached yet.
/// </param>
/// <param name="Address">The address at which it listens.</param>
/// <remarks>A node drops and counts messages that are addressed to the ID of another node.</remarks>
public readonly record struct Peer(NodeId Id, NodeAddress Address)
{
    /// <summary>Returns the short id and the address as text.</summary>
    /// <returns>For example <c>1f2e3d4c@127.0.0.1:7400</c>; the address alone when no node is known.</returns>
    public override string ToString() => Id.IsNone ? Address.ToString() : $"{Id.ToShortString()}@{Address}";
}
