using NodeGroups.Protocol;

namespace NodeGroups;

/// <content>Options for typical networks.</content>
public sealed partial class NodeOptions
{
    /// <summary>Creates options for a local network. Failures are detected within seconds.</summary>
    /// <returns>New options with the default values.</returns>
    public static NodeOptions Lan() => new();

    /// <summary>Creates options for nodes that are far apart. Failures are detected later, so that high latency does
    /// not count as a failure.</summary>
    /// <returns>New options.</returns>
    public static NodeOptions Wan() => new()
    {
        Membership = new MembershipSettings
        {
            ProbeInterval = TimeSpan.FromSeconds(5),
            ProbeTimeout = TimeSpan.FromSeconds(3),
            SuspicionMultiplier = 6,
            ConfirmedSuspicionTimeout = TimeSpan.FromSeconds(1),
            GossipInterval = TimeSpan.FromMilliseconds(100),
            GossipFanout = 4,
            SyncInterval = TimeSpan.FromSeconds(60),
            JoinRetryInterval = TimeSpan.FromSeconds(1),
            RejoinInterval = TimeSpan.FromSeconds(30),
        },
        Gossip = new GossipSettings
        {
            InitialLatency = TimeSpan.FromMilliseconds(50),
            RepairInterval = TimeSpan.FromMilliseconds(500),
            MinimumRetention = TimeSpan.FromSeconds(2),
        },
    };

    /// <summary>Creates options for nodes on one machine, for example in tests. Unresponsive nodes are detected within
    /// three seconds.</summary>
    /// <returns>New options.</returns>
    public static NodeOptions Local() => new()
    {
        Membership = new MembershipSettings
        {
            ProbeInterval = TimeSpan.FromMilliseconds(250),
            ProbeTimeout = TimeSpan.FromMilliseconds(100),
            SuspicionMultiplier = 3,
            ConfirmedSuspicionTimeout = TimeSpan.FromMilliseconds(50),
            GossipInterval = TimeSpan.FromMilliseconds(10),
            SyncInterval = TimeSpan.FromSeconds(10),
            JoinRetryInterval = TimeSpan.FromMilliseconds(100),
            RejoinInterval = TimeSpan.FromSeconds(2),
        },
        Gossip = new GossipSettings
        {
            InitialLatency = TimeSpan.FromMilliseconds(1),
            RepairInterval = TimeSpan.FromMilliseconds(50),
        },
    };
}
