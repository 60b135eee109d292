namespace NodeGroups.Simulation.Spread;

/// <summary>
/// A message or timer that is scheduled for one node of a gossip simulation (<see cref="EngineTrial"/>).
/// </summary>
/// <param name="Kind">The kind of event.</param>
/// <param name="Control">The <see cref="GossipMessageKind"/> of a control message.</param>
/// <param name="Hops">The hops of the rumor. A digest uses it as a flag: 1 if its sender has every rumor, and no more
/// will be published.</param>
/// <param name="Target">The node that handles the event.</param>
/// <param name="Source">The sender; the node itself when there is none.</param>
/// <param name="Rumor">The rumor's number, or −1. For a digest or a request for payloads (a pull), the latest rumor
/// when it was sent.</param>
/// <param name="Value">The value that the strategy attached. For a digest or pull, one bit for each retained rumor, set
/// if the rumor is offered or requested.</param>
internal readonly record struct NodeEvent(
    NodeEventKind Kind, byte Control, ushort Hops, int Target, int Source, int Rumor, ulong Value)
{
    /// <summary>Creates a local event, which has no sender.</summary>
    public static NodeEvent At(int node, NodeEventKind kind, int rumor = -1) => new(kind, 0, 0, node, node, rumor, 0);
}
