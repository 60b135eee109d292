using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The immutable limits of a transport's frames, queues and connections.</summary>
public sealed record TransportLimits
{
    /// <summary>Gets the maximum size of a frame, in bytes. A call fails if its argument or its reply does not fit in a
    /// frame. The node disconnects a peer that sends a larger frame, so give all nodes the same value. For a value
    /// below 65 KiB, you must also lower the size options of
    /// <see href="../docs/reference/options.md#large-messages">large messages</see>. The distributed cache needs at
    /// least 80 KiB.</summary>
    /// <value>1 MiB; at most <see cref="ProtocolLimits.MaximumFrameBytes"/>.</value>
    public int FrameBytes { get; init; } = ProtocolLimits.DefaultFrameBytes;

    /// <summary>Gets the maximum size of a handshake. A peer that sends a larger handshake is rejected.</summary>
    /// <value>4 KiB.</value>
    public int HandshakeBytes { get; init; } = 4096;

    /// <summary>Gets how long a handshake may take. After that, the connection is closed.</summary>
    /// <value>5 seconds.</value>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets how long a connection attempt may take, excluding the handshake. After this timeout, calls that
    /// are waiting for the connection fail with <c>Unreachable</c>.</summary>
    /// <value>3 seconds.</value>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets how many bytes can be queued for sending to one peer. Calls and messages each have a queue of this
    /// size, so that calls can overtake a stream of messages. When a queue is full, your calls to that peer wait.
    /// Messages that the node only forwards are dropped instead, and the peer fetches them later. In a process with a
    /// <see href="../docs/reference/limits.md#memory">small heap</see>, the default for the message queue is
    /// lower.</summary>
    /// <value>8 MiB.</value>
    public int SendQueueBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>Gets the size of the separate queue for probes and membership updates to one peer. When the queue is
    /// full, additional probes and updates are dropped.</summary>
    /// <value>1 MiB.</value>
    public int MembershipQueueBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets how many handshakes can be in progress at the same time. At the limit, the node either rejects a
    /// new connection or cancels a pending handshake to make room. It cancels the oldest handshake of the IP address
    /// that has the most pending handshakes.</summary>
    /// <value>512.</value>
    public int PendingHandshakes { get; init; } = 512;

    /// <summary>Gets how many handshakes from one IP address can be in progress at the same time. Additional
    /// connections are rejected.</summary>
    /// <remarks>IPv6 addresses with the same first 64 bits count as one address. Connections from the local machine are
    /// exempt, because all nodes on a machine share its addresses.</remarks>
    /// <value>100.</value>
    public int PendingHandshakesPerAddress { get; init; } = 100;

    /// <summary>Gets how many handshakes one IP address can start per second. After a pause, a burst of twice as many
    /// is allowed. Additional connections are rejected.</summary>
    /// <remarks>Addresses are counted as for <see cref="PendingHandshakesPerAddress"/>.</remarks>
    /// <value>50.</value>
    public int HandshakesPerSecondPerAddress { get; init; } = 50;

    /// <summary>Gets how many connections can be open at the same time. Additional connections are rejected. If one
    /// peer keeps more than two connections open, the node closes the older connections.</summary>
    /// <value>4,096.</value>
    public int Connections { get; init; } = 4096;

    /// <summary>Gets how long an idle connection stays open. This timeout applies only to the 32 most recently used
    /// connections. Other idle connections close after 20 s. The node reconnects when needed.</summary>
    /// <value>5 minutes.</value>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets how long sending or receiving a frame can stall before the node closes the connection. For an
    /// incoming frame, the timeout restarts each time another 16 KiB have arrived.</summary>
    /// <value>10 seconds.</value>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how many received frames can wait to be processed. At the limit, the node stops reading from its
    /// connections, so its peers must wait.</summary>
    /// <value>16,384.</value>
    public int ReceiveQueueFrames { get; init; } = 16_384;

    /// <summary>Gets how many bytes of received frames can wait to be processed. Partly received frames have a separate
    /// limit of the same size. If that separate limit is exceeded, the node closes each connection on which a frame
    /// takes longer than <c>WriteTimeout</c> to arrive. In a process with a
    /// <see href="../docs/reference/limits.md#memory">small heap</see>, the default is lower.</summary>
    /// <remarks>Each connection can exceed this limit by the frames that it has just read.</remarks>
    /// <value>64 MiB.</value>
    public int ReceiveQueueBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Gets the limit that overrides <see cref="SendQueueBytes"/> for gossip, which repair can resend; null
    /// for no override.</summary>
    internal int? BulkLaneBytes { get; init; }

    /// <summary>Checks all limits.</summary>
    /// <returns>The broken rules, or an empty list if all limits are valid.</returns>
    internal IReadOnlyList<SettingRule> Validate() => SettingRule.FindBroken(
        CheckRange(nameof(FrameBytes), FrameBytes, 4096, ProtocolLimits.MaximumFrameBytes),
        CheckRange(nameof(HandshakeBytes), HandshakeBytes, 1024, ushort.MaxValue),
        CheckRange(nameof(SendQueueBytes), SendQueueBytes, 4096, int.MaxValue),
        CheckRange(nameof(MembershipQueueBytes), MembershipQueueBytes, 4096, int.MaxValue),
        CheckRange(nameof(PendingHandshakes), PendingHandshakes, 1, 65_536),
        CheckRange(nameof(PendingHandshakesPerAddress), PendingHandshakesPerAddress, 1, 65_536),
        CheckRange(nameof(HandshakesPerSecondPerAddress), HandshakesPerSecondPerAddress, 1, 65_536),
        CheckRange(nameof(Connections), Connections, 1, 1_048_576),
        CheckRange(nameof(ReceiveQueueFrames), ReceiveQueueFrames, 1, 16_777_216),
        CheckRange(nameof(ReceiveQueueBytes), ReceiveQueueBytes, 4096, int.MaxValue),
        CheckTime(nameof(HandshakeTimeout), HandshakeTimeout),
        CheckTime(nameof(DialTimeout), DialTimeout),
        CheckTime(nameof(IdleTimeout), IdleTimeout),
        CheckTime(nameof(WriteTimeout), WriteTimeout));

    /// <exception cref="NodeOptionsException">A limit is not valid. The exception lists all problems.</exception>
    internal void ThrowIfInvalid()
    {
        IReadOnlyList<SettingRule> problems = Validate();
        if (problems.Count > 0)
        {
            throw new NodeOptionsException([.. problems.Select(static rule => rule.In("Transport").Text)]);
        }
    }

    private static SettingRule CheckRange(string name, int value, int minimum, int maximum) => new(
        value >= minimum && value <= maximum,
        FormattableString.Invariant($"{name} must be between {minimum} and {maximum}, but is {value}."),
        name);

    private static SettingRule CheckTime(string name, TimeSpan value) => new(
        value > TimeSpan.Zero && value <= TimeSpan.FromDays(1),
        $"{name} must be positive and at most one day, but is {value}.",
        name);
}
