namespace NodeGroups.UpgradeHost;

/// <summary>What an upgrade checks besides calls and messages. Each must carry traffic between the versions.</summary>
internal enum Capability
{
    Channels,
    Hubs,
    HybridCache,
    FusionCache,
    Owners,
    Values,
    DataFolder,
    DistributedCache,
    SeedsFolder,
}
