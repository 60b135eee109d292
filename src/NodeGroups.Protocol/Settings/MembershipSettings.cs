namespace NodeGroups.Protocol;

/// <summary>Timing of membership and failure detection (SWIM). Immutable; the defaults suit a local network.</summary>
public sealed record MembershipSettings
{
    /// <summary>Gets how often the node probes one member.</summary>
    /// <value>1 second.</value>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets how long the node waits for the answer before it asks other members to probe, too.</summary>
    /// <value>500 milliseconds; below <see cref="ProbeInterval"/>.</value>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets how many other members the node asks to probe a member that has not answered.</summary>
    /// <value>3; 0 to 16.</value>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>Gets how many probe intervals a suspected member has to refute that, in a cluster of up to ten. The time is doubled
    /// at 100 members and tripled at 1,000. It is up to twice as long if only one node suspects the member, and
    /// <see href="../docs/reference/membership.md#detection-times">longer after signs of a full link</see>.</summary>
    /// <value>4; 1 to 64.</value>
    public int SuspicionMultiplier { get; init; } = 4;

    /// <summary>Gets the shorter time to refute a suspicion that a member has if its connections are refused or reset and other
    /// members confirm that, as after a crash.</summary>
    /// <value>150 milliseconds.</value>
    public TimeSpan ConfirmedSuspicionTimeout { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>Gets the shortest time between two messages that tell others who has joined, left or failed. The first change
    /// is sent at once.</summary>
    /// <value>20 milliseconds.</value>
    /// <remarks>
    /// While changes continue, as when many nodes join, the time is five times as long after the first eight messages,
    /// so that many changes share one.
    /// </remarks>
    public TimeSpan GossipInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets how many members receive each message with member changes. In a cluster of more than 32, all
    /// <see href="../docs/large-clusters.md#neighbours">neighbours</see> do, once the node has reached them.</summary>
    /// <value>3; 1 to 64.</value>
    public int GossipFanout { get; init; } = 3;

    /// <summary>Gets how often the node repeats each change: this number times log2(members + 1).</summary>
    /// <value>2; 1 to 64.</value>
    public int RetransmitMultiplier { get; init; } = 2;

    /// <summary>Gets how many exchanges of member lists the node answers in one <c>GossipInterval</c>. Further ones
    /// wait.</summary>
    /// <value>16, or 800 a second with the default interval; 1 to 4,096.</value>
    public int SyncsServedLimit { get; init; } = 16;

    /// <summary>Gets how often the node exchanges its whole member list with a random member, which corrects what either has
    /// missed. In a cluster of more than 32, it first compares a hash with a neighbour.</summary>
    /// <value>30 seconds.</value>
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the first pause between two attempts to join. Later pauses grow to five times this length. The times of
    /// the <see href="../docs/reference/lifecycle.md#startup">search for a seed node</see> are multiples of it, but a seed
    /// node waits to be found for at most a quarter of <c>JoinTimeout</c>.</summary>
    /// <value>200 milliseconds; at most <see cref="RejoinInterval"/>.</value>
    /// <remarks>Members contact a seed node that has just ended at twice this pause. A seed node waits 7.5 times as
    /// long for them before it starts a cluster.</remarks>
    public TimeSpan JoinRetryInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets the longest pause between attempts to reach seed nodes and dead members again. A partitioned cluster
    /// becomes one within about this time after the network is repaired.</summary>
    /// <value>10 seconds.</value>
    /// <remarks>In this time, all members together contact up to 16 addresses of dead members, for 7 days after the
    /// death. A node stores 256 of them.</remarks>
    public TimeSpan RejoinInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how long the node remembers a member that is dead or has left, so that an old update cannot bring it
    /// back.</summary>
    /// <value>24 hours; above <see cref="ProbeInterval"/>.</value>
    public TimeSpan TombstoneRetention { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Checks all values.</summary>
    /// <returns>A sentence for each problem; none if the settings are valid.</returns>
    public IReadOnlyList<string> Validate() => SettingsCheck.Problems(
        (ProbeInterval > TimeSpan.Zero, "ProbeInterval must be positive."),
        (ProbeTimeout > TimeSpan.Zero && ProbeTimeout < ProbeInterval,
            "ProbeTimeout must be positive and less than ProbeInterval."),
        (IndirectProbes is >= 0 and <= 16, "IndirectProbes must be between 0 and 16."),
        (SuspicionMultiplier is >= 1 and <= 64, "SuspicionMultiplier must be between 1 and 64."),
        (ConfirmedSuspicionTimeout > TimeSpan.Zero, "ConfirmedSuspicionTimeout must be positive."),
        (GossipInterval > TimeSpan.Zero, "GossipInterval must be positive."),
        (GossipFanout is >= 1 and <= 64, "GossipFanout must be between 1 and 64."),
        (RetransmitMultiplier is >= 1 and <= 64, "RetransmitMultiplier must be between 1 and 64."),
        (SyncsServedLimit is >= 1 and <= 4096, "SyncsServedLimit must be between 1 and 4096."),
        (SyncInterval > TimeSpan.Zero, "SyncInterval must be positive."),
        (JoinRetryInterval > TimeSpan.Zero && JoinRetryInterval <= RejoinInterval,
            "JoinRetryInterval must be positive and at most RejoinInterval."),
        (TombstoneRetention > ProbeInterval, "TombstoneRetention must be greater than ProbeInterval."));
}
