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
}
