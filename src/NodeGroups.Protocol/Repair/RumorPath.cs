namespace NodeGroups.Gossip;

/// <summary>How likely a rumor is to miss members on its way.</summary>
internal enum RumorPath
{
    /// <summary>It depends on forwarders, or frames are being lost.</summary>
    Uncertain,

    /// <summary>It depends on one relay for each zone.</summary>
    Relayed,

    /// <summary>Its origin has sent it to every member.</summary>
    Direct,
}
