namespace NodeGroups.Protocol;

/// <summary>Immutable settings for membership and failure detection (SWIM). The defaults suit a local
/// network.</summary>
public sealed record MembershipSettings
{
    /// <summary>Gets how often the node probes one member.</summary>
    /// <value>1 second.</value>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets how long the node waits for the response to a probe before it asks other members to probe the same
    /// member.</summary>
    /// <value>500 milliseconds; below <see cref="ProbeInterval"/>.</value>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets how many other members the node asks to probe a member that has not responded.</summary>
    /// <value>3; 0 to 16.</value>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>Gets how many probe intervals a suspect member has to refute the suspicion, in a cluster of up to ten
    /// members. The time is doubled at 100 members and tripled at 1,000. It is up to twice as long if only one node
    /// suspects the member, and <see href="../docs/reference/membership.md#detection-times">longer after signs of
    /// network congestion</see>.</summary>
    /// <value>4; 1 to 64.</value>
    public int SuspicionMultiplier { get; init; } = 4;

    /// <summary>Gets how long a suspect member has to refute the suspicion if it appears to have crashed. This shorter
    /// timeout applies when connections to the member are refused or reset, and other members confirm the
    /// failure.</summary>
    /// <value>150 milliseconds.</value>
    public TimeSpan ConfirmedSuspicionTimeout { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>Gets the shortest time between two membership updates, which tell other members who has joined, left or
    /// failed. The first change is sent immediately.</summary>
    /// <value>20 milliseconds.</value>
    /// <remarks>While changes continue, for example when many nodes join, the interval is five times as long after the
    /// first eight updates, so that each update carries more changes.</remarks>
    public TimeSpan GossipInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets how many members receive each membership update. In a cluster of more than 32 members, the node
    /// instead sends it to all its <see href="../docs/large-clusters.md#neighbours">neighbours</see>, once it has
    /// reached them.</summary>
    /// <value>3; 1 to 64.</value>
    public int GossipFanout { get; init; } = 3;

    /// <summary>Gets the factor that determines how often the node sends each membership change. The number of
    /// transmissions is this factor times log2(members + 1).</summary>
    /// <value>2; 1 to 64.</value>
    public int RetransmitMultiplier { get; init; } = 2;

    /// <summary>Gets how many requests to exchange member lists the node serves per <c>GossipInterval</c>. Additional
    /// requests wait.</summary>
    /// <value>16, or 800 per second with the default interval; 1 to 4,096.</value>
    public int SyncsServedLimit { get; init; } = 16;

    /// <summary>Gets how often the node exchanges its whole member list with a random member, so that both learn of
    /// changes that they have missed. In a cluster of more than 32 members, the node first compares a hash of the list
    /// with a neighbour.</summary>
    /// <value>30 seconds.</value>
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the initial delay between attempts to join the cluster. Later delays grow to five times this
    /// value. The waiting times in the <see href="../docs/reference/lifecycle.md#startup">search for a seed node</see>
    /// are also multiples of this value, but a seed node waits at most a quarter of <c>JoinTimeout</c> for other nodes
    /// to find it.</summary>
    /// <value>200 milliseconds; at most <see cref="RejoinInterval"/>.</value>
    /// <remarks>After a seed node has stopped, members try to contact it at twice this interval. A seed node waits 7.5
    /// times this interval for them before it starts a new cluster.</remarks>
    public TimeSpan JoinRetryInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets the longest delay between attempts to reconnect to seed nodes and dead members. After a network
    /// partition ends, the cluster merges again within about this time.</summary>
    /// <value>10 seconds.</value>
    /// <remarks>In each interval, all members together contact up to 16 addresses of dead members. They keep trying an
    /// address for 7 days after its member was declared dead. A node stores up to 256 such addresses.</remarks>
    public TimeSpan RejoinInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how long the node remembers a member that is dead or has left, so that an old update cannot bring it
    /// back.</summary>
    /// <value>24 hours; above <see cref="ProbeInterval"/>.</value>
    public TimeSpan TombstoneRetention { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Checks all values.</summary>
    /// <returns>The broken rules, or an empty list if the settings are valid.</returns>
    internal IReadOnlyList<SettingRule> Validate() => SettingRule.FindBroken(
        new(ProbeInterval > TimeSpan.Zero, "ProbeInterval must be positive.", nameof(ProbeInterval)),
        new(ProbeTimeout > TimeSpan.Zero && ProbeTimeout < ProbeInterval,
            "ProbeTimeout must be positive and less than ProbeInterval.", nameof(ProbeTimeout), nameof(ProbeInterval)),
        new(IndirectProbes is >= 0 and <= 16, "IndirectProbes must be between 0 and 16.", nameof(IndirectProbes)),
        new(SuspicionMultiplier is >= 1 and <= 64, "SuspicionMultiplier must be between 1 and 64.",
            nameof(SuspicionMultiplier)),
        new(ConfirmedSuspicionTimeout > TimeSpan.Zero, "ConfirmedSuspicionTimeout must be positive.",
            nameof(ConfirmedSuspicionTimeout)),
        new(GossipInterval > TimeSpan.Zero, "GossipInterval must be positive.", nameof(GossipInterval)),
        new(GossipFanout is >= 1 and <= 64, "GossipFanout must be between 1 and 64.", nameof(GossipFanout)),
        new(RetransmitMultiplier is >= 1 and <= 64, "RetransmitMultiplier must be between 1 and 64.",
            nameof(RetransmitMultiplier)),
        new(SyncsServedLimit is >= 1 and <= 4096, "SyncsServedLimit must be between 1 and 4096.",
            nameof(SyncsServedLimit)),
        new(SyncInterval > TimeSpan.Zero, "SyncInterval must be positive.", nameof(SyncInterval)),
        new(JoinRetryInterval > TimeSpan.Zero && JoinRetryInterval <= RejoinInterval,
            "JoinRetryInterval must be positive and at most RejoinInterval.",
            nameof(JoinRetryInterval), nameof(RejoinInterval)),
        new(TombstoneRetention > ProbeInterval, "TombstoneRetention must be greater than ProbeInterval.",
            nameof(TombstoneRetention), nameof(ProbeInterval)));
}
