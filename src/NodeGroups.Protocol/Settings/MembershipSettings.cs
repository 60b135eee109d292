namespace NodeGroups.Protocol;

/// <summary>Timing of membership and failure detection (SWIM). Immutable; the defaults suit a local network.</summary>
public sealed record MembershipSettings
{
    /// <summary>Gets how often this node probes a member.</summary>
    /// <value>1 second.</value>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets how long a node waits for the answer to a probe before other members probe for it.</summary>
    /// <value>500 milliseconds; below <see cref="ProbeInterval"/>.</value>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets how many other members then probe.</summary>
    /// <value>3; 0 to 16.</value>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>Gets the factor of the time that a suspected member has to object: factor × max(1, log10(members)) ×
    /// probe interval. It has up to twice as long if only one node suspects it.</summary>
    /// <value>4; 1 to 64.</value>
    public int SuspicionMultiplier { get; init; } = 4;

    /// <summary>Gets the time that a suspected member has to object if its connections were refused or reset, and other
    /// members confirm it.</summary>
    /// <value>150 milliseconds.</value>
    public TimeSpan ConfirmedSuspicionTimeout { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>Gets the shortest time between two messages with member changes. The first change is sent at
    /// once.</summary>
    /// <value>20 milliseconds.</value>
    /// <remarks>
    /// While changes continue, as when many nodes join, the time is five times as long after the first eight messages,
    /// so that many changes share one.
    /// </remarks>
    public TimeSpan GossipInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets how many peers get each message with member changes.</summary>
    /// <value>3; 1 to 64.</value>
    public int GossipFanout { get; init; } = 3;

    /// <summary>Gets the factor of how many times a node sends each change: factor × log2(members + 1).</summary>
    /// <value>2; 1 to 64.</value>
    public int RetransmitMultiplier { get; init; } = 2;

    /// <summary>Gets how many full syncs a node answers in one <see cref="GossipInterval"/>. Others wait.</summary>
    /// <value>16, or 800 a second with the default interval; 1 to 4,096.</value>
    public int SyncsServedLimit { get; init; } = 16;

    /// <summary>Gets the time between full syncs with a random member.</summary>
    /// <value>30 seconds.</value>
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the first pause between two attempts to join. It doubles up to five times its length, and after
    /// the node has joined up to <see cref="RejoinInterval"/>.</summary>
    /// <value>200 milliseconds; at most <see cref="RejoinInterval"/>.</value>
    /// <remarks>Members contact a seed node that has just ended at twice this pause. A seed node waits 7.5 times as
    /// long for them before it starts a cluster.</remarks>
    public TimeSpan JoinRetryInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets the longest pause between attempts to reach seed nodes and dead members again.</summary>
    /// <value>10 seconds.</value>
    /// <remarks>In this time, all members together contact up to 16 addresses of dead members, for 7 days after the
    /// death. A node stores 256 of them.</remarks>
    public TimeSpan RejoinInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how long a node remembers a member that is dead or has left, so that old updates cannot revive
    /// it.</summary>
    /// <value>24 hours; above <see cref="ProbeInterval"/>.</value>
    public TimeSpan TombstoneRetention { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Checks all values.</summary>
    /// <returns>A sentence for each problem; none if the settings are valid.</returns>
    public IReadOnlyList<string> Validate() => SettingsCheck.Problems(
        (ProbeInterval > TimeSpan.Zero, "ProbeInterval must be positive."),
        (ProbeTimeout > TimeSpan.Zero && ProbeTimeout < ProbeInterval,
            "ProbeTimeout must be positive and below ProbeInterval."),
        (IndirectProbes is >= 0 and <= 16, "IndirectProbes must be 0 to 16."),
        (SuspicionMultiplier is >= 1 and <= 64, "SuspicionMultiplier must be 1 to 64."),
        (ConfirmedSuspicionTimeout > TimeSpan.Zero, "ConfirmedSuspicionTimeout must be positive."),
        (GossipInterval > TimeSpan.Zero, "GossipInterval must be positive."),
        (GossipFanout is >= 1 and <= 64, "GossipFanout must be 1 to 64."),
        (RetransmitMultiplier is >= 1 and <= 64, "RetransmitMultiplier must be 1 to 64."),
        (SyncsServedLimit is >= 1 and <= 4096, "SyncsServedLimit must be 1 to 4096."),
        (SyncInterval > TimeSpan.Zero, "SyncInterval must be positive."),
        (JoinRetryInterval > TimeSpan.Zero && JoinRetryInterval <= RejoinInterval,
            "JoinRetryInterval must be positive and at most RejoinInterval."),
        (TombstoneRetention > ProbeInterval, "TombstoneRetention must be above ProbeInterval."));
}
