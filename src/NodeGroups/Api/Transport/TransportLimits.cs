using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The limits of a transport. Immutable.</summary>
public sealed record TransportLimits
{
    /// <summary>Gets the largest frame that is sent or accepted, in bytes. A larger one closes the
    /// connection.</summary>
    /// <value>1 MiB; at most <see cref="ProtocolLimits.MaximumFrameBytes"/>.</value>
    public int FrameBytes { get; init; } = ProtocolLimits.DefaultFrameBytes;

    /// <summary>Gets the largest handshake, in bytes. An unknown peer may not send more.</summary>
    /// <value>4 KiB.</value>
    public int HandshakeBytes { get; init; } = 4096;

    /// <summary>Gets the time limit of a handshake.</summary>
    /// <value>5 seconds.</value>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the time limit of connecting to a peer, without the handshake.</summary>
    /// <value>3 seconds.</value>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets the size of the send queue of each peer, in bytes. When it is full, senders wait, and frames
    /// without a waiting sender are dropped and counted. Calls that pass a stream have as many bytes again.</summary>
    /// <value>8 MiB.</value>
    public int SendQueueBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>Gets the size of the membership queue of each peer, in bytes. When it is full, frames are dropped and
    /// counted.</summary>
    /// <value>1 MiB.</value>
    public int MembershipQueueBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets the number of connections that may be in handshake at the same time. When all places are taken, a
    /// connection of another host replaces the oldest one of the host with most.</summary>
    /// <value>512.</value>
    public int PendingHandshakes { get; init; } = 512;

    /// <summary>Gets the number of connections from one remote address that may be in handshake at the same
    /// time.</summary>
    /// <remarks>IPv6 addresses with the same first 64 bits count as one. This machine is exempt, as all its nodes share
    /// its addresses.</remarks>
    /// <value>100.</value>
    public int PendingHandshakesPerAddress { get; init; } = 100;

    /// <summary>Gets the number of handshakes that one remote address may start in a second. After a pause, it may
    /// start twice as many at once.</summary>
    /// <remarks>Addresses are counted as for <see cref="PendingHandshakesPerAddress"/>.</remarks>
    /// <value>50.</value>
    public int HandshakesPerSecondPerAddress { get; init; } = 50;

    /// <summary>Gets the number of connections that may be open at the same time. Further ones are refused.</summary>
    /// <value>4,096.</value>
    public int Connections { get; init; } = 4096;

    /// <summary>Gets the time without any frame after which a connection is closed.</summary>
    /// <value>5 minutes.</value>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets the time without progress of a write or an arriving frame after which the connection is
    /// closed.</summary>
    /// <remarks>An arriving frame makes progress when it is complete or 16 KiB more have arrived.</remarks>
    /// <value>10 seconds.</value>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the number of received frames that may wait for the reader. Beyond it, connections are not read,
    /// so that TCP slows the peers down.</summary>
    /// <value>16,384.</value>
    public int ReceiveQueueFrames { get; init; } = 16_384;

    /// <summary>Gets the number of bytes of received frames that may wait for the reader. Beyond it, connections are
    /// not read, so that TCP slows the peers down.</summary>
    /// <remarks>Each connection may exceed this by the frames it has just read. Unfinished frames may take as much
    /// again; beyond it, connections whose frame takes longer than <see cref="WriteTimeout"/> are closed.</remarks>
    /// <value>64 MiB.</value>
    public int ReceiveQueueBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Checks all limits.</summary>
    /// <returns>A sentence for each limit that is not valid. Empty if all are valid.</returns>
    public IReadOnlyList<string> Validate()
    {
        List<string> problems = [];
        CheckRange(problems, nameof(FrameBytes), FrameBytes, 4096, ProtocolLimits.MaximumFrameBytes);
        CheckRange(problems, nameof(HandshakeBytes), HandshakeBytes, 1024, ushort.MaxValue);
        CheckRange(problems, nameof(SendQueueBytes), SendQueueBytes, 4096, int.MaxValue);
        CheckRange(problems, nameof(MembershipQueueBytes), MembershipQueueBytes, 4096, int.MaxValue);
        CheckRange(problems, nameof(PendingHandshakes), PendingHandshakes, 1, 65_536);
        CheckRange(problems, nameof(PendingHandshakesPerAddress), PendingHandshakesPerAddress, 1, 65_536);
        CheckRange(problems, nameof(HandshakesPerSecondPerAddress), HandshakesPerSecondPerAddress, 1, 65_536);
        CheckRange(problems, nameof(Connections), Connections, 1, 1_048_576);
        CheckRange(problems, nameof(ReceiveQueueFrames), ReceiveQueueFrames, 1, 16_777_216);
        CheckRange(problems, nameof(ReceiveQueueBytes), ReceiveQueueBytes, 4096, int.MaxValue);
        CheckTime(problems, nameof(HandshakeTimeout), HandshakeTimeout);
        CheckTime(problems, nameof(DialTimeout), DialTimeout);
        CheckTime(problems, nameof(IdleTimeout), IdleTimeout);
        CheckTime(problems, nameof(WriteTimeout), WriteTimeout);
        return problems;
    }

    /// <exception cref="NodeOptionsException">A limit is not valid. The exception lists all problems.</exception>
    internal void ThrowIfInvalid()
    {
        IReadOnlyList<string> problems = Validate();
        if (problems.Count > 0)
        {
            throw new NodeOptionsException([.. problems.Select(problem => $"Transport: {problem}")]);
        }
    }

    private static void CheckRange(List<string> problems, string name, int value, int minimum, int maximum)
    {
        if (value < minimum || value > maximum)
        {
            problems.Add(FormattableString.Invariant($"{name} must be {minimum} to {maximum}; it is {value}."));
        }
    }

    private static void CheckTime(List<string> problems, string name, TimeSpan value)
    {
        if (value <= TimeSpan.Zero || value > TimeSpan.FromDays(1))
        {
            problems.Add($"{name} must be above zero and at most one day; it is {value}.");
        }
    }
}
