namespace NodeGroups;

/// <summary>A new rumor as a strategy sees it, without the payload bytes.</summary>
/// <param name="Id">The rumor's ID.</param>
/// <param name="From">The node that sent the rumor, or this node if it published the rumor.</param>
/// <param name="Hops">The number of hops from the origin to this node; 0 if this node published it.</param>
/// <param name="PayloadBytes">The size of the payload in bytes.</param>
/// <param name="IsRepair">Whether the rumor arrived in reply to a request or through repair, rather than being
/// pushed.</param>
/// <param name="Route">The number that the strategy at the origin set; see <see cref="GossipMessage.Route"/>.</param>
public readonly record struct RumorHeader(
    RumorId Id, NodeId From, int Hops, int PayloadBytes, bool IsRepair, uint Route = 0);
