namespace NodeGroups.Protocol;

/// <summary>The number of each message in a frame. Never change or reuse a number.</summary>
internal enum MessageTag : byte
{
    Ping = 1,
    Ack = 2,
    PingRequest = 3,
    Nack = 4,
    MemberUpdates = 5,
    Sync = 6,
    LostMembers = 7,
    TableHash = 8,
    ClusterSample = 9,
    JoinQueued = 10,
    Rumor = 16,
    GossipControl = 17,
    GossipDigest = 18,
    GossipPull = 19,
    RoutedRumor = 20,
    GossipAges = 21,
    RumorRun = 22,
    GossipChunk = 24,
    GossipChunkPull = 25,
    GossipChunkDigest = 26,
    ReceiptRequest = 27,
    Receipt = 28,
    FloorsRequest = 29,
    Floors = 30,
    RumorTrace = 31,
    CallRequest = 32,
    CallReply = 33,
    CallCancel = 34,
}
