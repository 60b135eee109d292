namespace NodeGroups.Gossip;

/// <summary>How likely a rumor is to miss members on its way.</summary>
internal enum RumorPath
{
    /// <summary>It depends on forwarders, or frames are being lost.</summary>
    Uncertain,

    /// <summary>It is a broadcast that depends on one relay for each zone, or whose chunks depend on forwarders.</summary>
    Relayed,

    /// <summary>Its origin has sent all of it to every member.</summary>
    Direct,
}
