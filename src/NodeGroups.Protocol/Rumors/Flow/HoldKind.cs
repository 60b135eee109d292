namespace NodeGroups.Gossip;

/// <summary>The value of a <see cref="GossipMessageKind.Hold"/>. Released nodes take any but 0 for a hold.</summary>
internal enum HoldKind : ulong
{
    /// <summary>The hold ends.</summary>
    None = 0,

    /// <summary>The member has no room for more rumors.</summary>
    Full = 1,

    /// <summary>The member still fetches rumors that new ones would displace.</summary>
    Fetching = 2,

    /// <summary>The member's readers are behind. The milliseconds since one of them last advanced are added to this
    /// value. Nodes of 0.1.1443 or older send <see cref="Full"/> instead.</summary>
    Reading = 3,
}
