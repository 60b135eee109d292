namespace NodeGroups;

/// <summary>Describes connections between this node and a peer that were rejected because the settings of the two nodes
/// differ. Immutable.</summary>
/// <param name="Peer">The host that connected to this node, or the address to which this node tried to connect.</param>
/// <param name="Reason">The reason, and how to fix it. The text contains no secrets, but parts of it can come from the
/// peer.</param>
/// <param name="Count">The number of connections.</param>
/// <param name="Age">How long ago the most recent connection was rejected.</param>
/// <remarks>Either node may have rejected the connections. All connections in one record were rejected for the same
/// reason.</remarks>
public sealed record ConnectionRefusal(string Peer, string Reason, int Count, TimeSpan Age);
