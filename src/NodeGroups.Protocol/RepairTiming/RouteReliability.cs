namespace NodeGroups.Gossip;

/// <summary>How likely a rumor's route is to miss members, which determines how soon repair compares digests.</summary>
internal enum RouteReliability
{
    /// <summary>The rumor depends on forwarders, or frames are being lost.</summary>
    Uncertain,

    /// <summary>The rumor is a broadcast that depends on one relay per zone, or whose chunks depend on
    /// forwarders.</summary>
    Relayed,

    /// <summary>Its origin has sent all of it to every member.</summary>
    Direct,
}
