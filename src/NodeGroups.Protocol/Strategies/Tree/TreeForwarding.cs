namespace NodeGroups.Gossip;

/// <summary>The parameters with which a node forwards one rumor along its tree.</summary>
/// <param name="Children">The number of children per node. A value below 1 is treated as 1.</param>
/// <param name="Announcements">The number of rings on which the node announces the rumor.</param>
/// <param name="Route">The origin's <see cref="GossipMessage.Route"/>, which payloads and announcements both
/// carry.</param>
/// <param name="IsLate">Whether the rumor arrived late, on request or by repair. By then, most children have requested
/// it from other members, so they get an announcement instead of the payload.</param>
internal readonly record struct TreeForwarding(int Children, int Announcements, uint Route, bool IsLate);
