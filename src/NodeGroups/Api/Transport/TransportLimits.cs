using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The limits of a transport. Immutable.</summary>
public sealed record TransportLimits
{
    /// <summary>Gets the size of the largest frame, which limits a call's argument and its reply. A larger call fails, and a
    /// peer that sends a larger frame loses its connection, so give all nodes the same value. Below 65 KiB, you must lower the
    /// sizes of <see href="../docs/reference/options.md#large-messages">large messages</see>, too. The distributed cache needs
    /// at least 80 KiB.</summary>
    /// <value>1 MiB; at most <see cref="ProtocolLimits.MaximumFrameBytes"/>.</value>
    public int FrameBytes { get; init; } = ProtocolLimits.DefaultFrameBytes;

    /// <summary>Gets the size of the largest handshake. A peer that sends a larger one is refused.</summary>
    /// <value>4 KiB.</value>
    public int HandshakeBytes { get; init; } = 4096;

    /// <summary>Gets how long a handshake may take. After that, the connection is closed.</summary>
    /// <value>5 seconds.</value>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets how long an attempt to connect may take, without the handshake. After that, the calls that wait for it end
    /// as <c>Unreachable</c>.</summary>
    /// <value>3 seconds.</value>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets how many bytes can wait to be sent to one peer. Calls have as much again, so that they can pass a stream.
    /// Beyond that, your calls to that peer wait. Messages that the node only forwards are dropped, and the peer fetches them
    /// later. With the default, messages get less in a <see href="../docs/reference/limits.md#memory">small heap</see>.</summary>
    /// <value>8 MiB.</value>
    public int SendQueueBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>Gets the size of a separate queue for the probes and member updates to one peer. Beyond it, they are
    /// dropped.</summary>
    /// <value>1 MiB.</value>
    public int MembershipQueueBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets how many connections can be in their handshake at a time. Beyond that, a new one is refused, or replaces
    /// the oldest one of the host that has the most.</summary>
    /// <value>512.</value>
    public int PendingHandshakes { get; init; } = 512;

    /// <summary>Gets how many connections from one address can be in their handshake at a time. Further ones are
    /// refused.</summary>
    /// <remarks>IPv6 addresses with the same first 64 bits count as one. This machine is exempt, as all its nodes share
    /// its addresses.</remarks>
    /// <value>100.</value>
    public int PendingHandshakesPerAddress { get; init; } = 100;

    /// <summary>Gets how many handshakes one address may start in a second, or twice as many after a pause. Further ones are
    /// refused.</summary>
    /// <remarks>Addresses are counted as for <see cref="PendingHandshakesPerAddress"/>.</remarks>
    /// <value>50.</value>
    public int HandshakesPerSecondPerAddress { get; init; } = 50;

    /// <summary>Gets how many connections can be open. Further ones are refused. If one peer keeps more than two open, its old
    /// ones are closed.</summary>
    /// <value>4,096.</value>
    public int Connections { get; init; } = 4096;

    /// <summary>Gets how long a connection stays open without any frame. It opens again when it is needed. Beyond the 32 that
    /// were used last, a connection closes after 20 s.</summary>
    /// <value>5 minutes.</value>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets how long a write or an arriving frame may make no progress before the connection is closed. An arriving
    /// frame makes progress with each 16 KiB.</summary>
    /// <value>10 seconds.</value>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how many received frames can wait to be processed. Beyond that, the node stops reading, so its peers
    /// wait.</summary>
    /// <value>16,384.</value>
    public int ReceiveQueueFrames { get; init; } = 16_384;

    /// <summary>Gets how many bytes of received frames can wait to be processed. Frames that have arrived only in part may
    /// together take as much again. Beyond that, the node closes the connections whose frame takes longer than
    /// <c>WriteTimeout</c>. A <see href="../docs/reference/limits.md#memory">small heap</see> lowers the default.</summary>
    /// <remarks>Each connection may exceed this by the frames it has just read.</remarks>
    /// <value>64 MiB.</value>
    public int ReceiveQueueBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Gets what replaces <see cref="SendQueueBytes"/> for gossip, which repair can send again; null for nothing.</summary>
    internal int? BulkLaneBytes { get; init; }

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
            problems.Add(
                FormattableString.Invariant($"{name} must be between {minimum} and {maximum}, but is {value}."));
        }
    }

    private static void CheckTime(List<string> problems, string name, TimeSpan value)
    {
        if (value <= TimeSpan.Zero || value > TimeSpan.FromDays(1))
        {
            problems.Add($"{name} must be positive and at most one day, but is {value}.");
        }
    }
}
