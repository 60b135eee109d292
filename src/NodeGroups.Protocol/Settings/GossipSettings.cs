namespace NodeGroups.Protocol;

/// <summary>Limits and timing of gossip under every strategy. Immutable.</summary>
public sealed record GossipSettings
{
    /// <summary>The number of rumors of an origin that released nodes track at most, and others by default.</summary>
    internal const int UsualWindowSize = 16_384;

    private const int MostRetainedRumors = 16 * UsualWindowSize;

    /// <summary>Gets the size of the largest message. Publishing a larger one throws <c>ArgumentException</c>. From about 256
    /// MiB on, you must raise <c>ChunkBytes</c>, too.</summary>
    /// <value>64 MiB.</value>
    public int PayloadBytesLimit { get; init; } = 64 * 1024 * 1024;

    /// <summary>Gets the settings of payloads that are too large for one message.</summary>
    /// <value>The defaults of <see cref="LargePayloadSettings"/>.</value>
    public LargePayloadSettings Large { get; init; } = new();

    /// <summary>Gets how many messages are kept for each group. If you have lowered <c>WindowSize</c>, this limit must not
    /// exceed it.</summary>
    /// <value>16,384; at most 262,144, or <see cref="WindowSize"/> if that was lowered.</value>
    /// <remarks>A member profits from a higher limit of the others only if it has that limit itself.</remarks>
    public int RetainedRumorsLimit { get; init; } = 16_384;

    /// <summary>Gets how many bytes of messages are kept for each group. With the default, all groups together keep
    /// at most an eighth of a <see href="../docs/reference/limits.md#memory">small heap</see>.</summary>
    /// <value>32 MiB.</value>
    public long RetainedBytesLimit { get; init; } = 32 * 1024 * 1024;

    /// <summary>Gets how long a message is kept. Its publisher keeps it longer while a member that it still hears has not
    /// confirmed it.</summary>
    /// <value>60 seconds.</value>
    public TimeSpan Retention { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Gets the age below which a publisher waits rather than remove a message, unless all members have confirmed it.
    /// With 0, publishers request no confirmations and do not wait for them.</summary>
    /// <value>100 milliseconds: three attempts to fetch a rumor in a local network. With the other defaults this allows
    /// about 160,000 small rumors or 330 MB a second while a member confirms nothing.</value>
    public TimeSpan MinimumRetention { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets how long a <see href="../docs/gossip.md#slow-subscribers">slow reader</see> that takes no message may pause
    /// the publishers. They then continue, and it may miss messages.</summary>
    /// <value>30 seconds. Publishers then continue until it reads again, and it counts what it misses.</value>
    public TimeSpan HoldLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the one-way latency that the node assumes until it has measured one.</summary>
    /// <value>5 milliseconds.</value>
    public TimeSpan InitialLatency { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>Gets the shortest wait before the first comparison, counted from when a message should have reached all
    /// members. With the default, a broadcast by <c>Auto</c> is
    /// <see href="../docs/internals/flow-control.md#finding-and-fetching-a-message">compared later</see> unless there is a sign
    /// of loss.</summary>
    /// <value>0.5 milliseconds; the timers of a node round up to whole ones.</value>
    /// <remarks>
    /// The delay is at least a quarter of the measured latency, and longer where payloads arrive later than digests.
    /// Seven rounds follow at the same distance. After that each delay is eight times the one before, or 1.25 times
    /// while fewer peers than expected send digests, until <see cref="IdleRepairInterval"/> is reached. With the default,
    /// a rumor that <c>auto</c> has broadcast waits for <see cref="RepairInterval"/>, unless there is a sign of loss.
    /// </remarks>
    public TimeSpan FirstRepairDelay { get; init; } = UsualFirstRepairDelay;

    internal static TimeSpan UsualFirstRepairDelay => TimeSpan.FromMilliseconds(0.5);

    /// <summary>Gets the longest time between comparisons while new messages keep arriving. The node uses four times the
    /// latency if that is more. With 100 ms, frequent small broadcasts by <c>Auto</c> are compared once a second until there is
    /// a sign of loss.</summary>
    /// <value>100 milliseconds, or four times the latency if that is more.</value>
    public TimeSpan RepairInterval { get; init; } = UsualRepairInterval;

    internal static TimeSpan UsualRepairInterval => TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the time between comparisons in a group without new messages. After a fault, a member has what it missed
    /// within about twice this time.</summary>
    /// <value>10 seconds.</value>
    public TimeSpan IdleRepairInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the shortest time that the node waits for a missing message to arrive by itself before it fetches
    /// it.</summary>
    /// <value>0.5 milliseconds; the timers of a node round up to whole ones.</value>
    /// <remarks>
    /// The node waits longer if its measurements suggest it: an eighth of <see cref="GossipConditions.LatencyBound"/>,
    /// or twice the longest recent delay after which a rumor arrived by itself, at most twice the time that an answer
    /// takes. That bound grows up to 64-fold while its requests prove needless.
    /// </remarks>
    public TimeSpan MinimumPullDelay { get; init; } = TimeSpan.FromMilliseconds(0.5);

    /// <summary>Gets how long the node remembers the messages of a publisher that is not a member, such as one that has left,
    /// counted from its last mention. A copy that arrives later may be delivered again.</summary>
    /// <value>10 minutes; at least <see cref="Retention"/>, and preferably much more.</value>
    /// <remarks>After that it remembers only how far the latest 1,024 such origins had counted. A copy of another
    /// origin's rumor that arrives later is delivered again.</remarks>
    public TimeSpan OriginMemory { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Gets how many publishers that the node does not know as members can publish in a group at a time. Messages of
    /// further ones are refused, and fetched once their publisher is known as a member.</summary>
    /// <value>1,024.</value>
    /// <remarks>
    /// An unknown origin that is not mentioned for <see cref="Retention"/> makes room for another. Refused rumors count
    /// in <see cref="NodeCounters.RumorsRefused"/>; repair fetches them once the origin is known as a member.
    /// </remarks>
    public int StrangersLimit { get; init; } = 1024;

    /// <summary>Gets for how many groups that it has left the node remembers what it has received. If it returns to a group
    /// that it has forgotten, it starts there like a new member.</summary>
    /// <value>256; 0 to 65,536.</value>
    /// <remarks>The group left first is forgotten first. A node that returns to it does not reuse the numbers of its own
    /// rumors.</remarks>
    public int RemovedGroupsLimit { get; init; } = 256;

    /// <summary>Gets how many of each publisher's latest messages the node tracks as received or missing. It must be a multiple
    /// of 64. Leave it at its default: the node then tracks as many messages as it keeps, also if you raise
    /// <c>RetainedRumorsLimit</c>.</summary>
    /// <value>16,384; a multiple of 64, from 64 to 16,384. A higher <see cref="RetainedRumorsLimit"/> raises it
    /// to that.</value>
    public int WindowSize { get; init; } = 16_384;

    /// <summary>Gets the size of the window that is in use.</summary>
    internal int TrackedRumors => RetainedRumorsLimit > UsualWindowSize ? (RetainedRumorsLimit + 63) & ~63 : WindowSize;

    /// <summary>Checks all values, those of <see cref="Large"/> included.</summary>
    /// <param name="frameBytes">The largest frame of the transport.</param>
    /// <returns>A sentence for each problem; none if the settings are valid.</returns>
    public IReadOnlyList<string> Validate(int frameBytes)
    {
        IEnumerable<string> problems = SettingsCheck.Problems(
            (PayloadBytesLimit > 0, "PayloadBytesLimit must be positive."),
            (WindowSize is >= 64 and <= 16_384 && WindowSize % 64 == 0,
                "WindowSize must be a multiple of 64, from 64 to 16,384."),
            WindowSize == UsualWindowSize
                ? (RetainedRumorsLimit is > 0 and <= MostRetainedRumors,
                    "RetainedRumorsLimit must be between 1 and 262,144.")
                : (RetainedRumorsLimit > 0 && RetainedRumorsLimit <= WindowSize,
                    "RetainedRumorsLimit must be positive, and at most WindowSize."),
            (RetainedBytesLimit > 0, "RetainedBytesLimit must be positive."),
            (StrangersLimit > 0, "StrangersLimit must be positive."),
            (RemovedGroupsLimit is >= 0 and <= 65_536, "RemovedGroupsLimit must be between 0 and 65,536."),
            (Retention > TimeSpan.Zero, "Retention must be positive."),
            (MinimumRetention >= TimeSpan.Zero && MinimumRetention < Retention,
                "MinimumRetention must not be negative, and must be less than Retention."),
            (HoldLimit >= TimeSpan.Zero, "HoldLimit must not be negative."),
            (InitialLatency > TimeSpan.Zero, "InitialLatency must be positive."),
            (FirstRepairDelay > TimeSpan.Zero, "FirstRepairDelay must be positive."),
            (RepairInterval > TimeSpan.Zero, "RepairInterval must be positive."),
            (IdleRepairInterval > TimeSpan.Zero, "IdleRepairInterval must be positive."),
            (MinimumPullDelay > TimeSpan.Zero, "MinimumPullDelay must be positive."),
            (OriginMemory > TimeSpan.Zero && OriginMemory >= Retention,
                "OriginMemory must be positive, and at least Retention. Its default is 10 minutes."),
            (Large is not null, "Large must not be null."));
        IEnumerable<string>? large = Large?.Validate(frameBytes, PayloadBytesLimit);
        return [.. problems, .. large?.Select(problem => $"Large: {problem}") ?? []];
    }
}
