using NodeGroups.Gossip;

namespace NodeGroups.Protocol;

/// <summary>Settings of messages that are too large for one frame. Immutable.</summary>
/// <remarks>
/// Such a payload is announced by a description, with 16 bytes for each chunk. Members then fetch the chunks along
/// several trees, so that each member uploads about as much as it downloads.
/// </remarks>
public sealed record LargePayloadSettings
{
    /// <summary>Gets a message above this size travels in chunks.</summary>
    /// <value>64 KiB; at least 1 KiB below the largest frame.</value>
    public int ThresholdBytes { get; init; } = 64 * 1024;

    /// <summary>Gets the size of the largest chunk. A message of less than 512 such chunks has smaller ones. It must be at
    /// least 1 KiB below <c>Transport:FrameBytes</c>. <c>PayloadBytesLimit</c> divided by it must not exceed 4,094, so with the
    /// default limit it must be a little above 16 KiB.</summary>
    /// <value>64 KiB; 1 KiB to 256 KiB, and at least 1 KiB below the largest frame. The largest payload must fit into
    /// 4,094 chunks.</value>
    public int ChunkBytes { get; init; } = 64 * 1024;

    /// <summary>Gets the most requested chunks that may be on their way from one node. A node requests fewer while they wait in
    /// queues.</summary>
    /// <value>64; 1 to 64.</value>
    public int ChunksInFlightPerPeer { get; init; } = 64;

    /// <summary>Gets how much memory the node uses for large messages, over all groups. At the limit, it removes the oldest
    /// ones that no member is fetching. If that is not enough, new large messages wait. The default is lowered to an eighth
    /// of a <see href="../docs/reference/limits.md#memory">small heap</see>.</summary>
    /// <value>256 MiB; at least twice <see cref="GossipSettings.PayloadBytesLimit"/>.</value>
    /// <remarks>New publications get at most half of the memory. Another member's payload that waits longer than
    /// <c>Retention</c> is lost, and counted. It may wait ten times as long while the node still hears its publisher.</remarks>
    public long BytesLimit { get; init; } = 256L * 1024 * 1024;

    /// <summary>Gets how long the node waits for the next chunk of a message. After that, the message counts as lost. It waits
    /// ten times as long while it still hears the publisher.</summary>
    /// <value>30 seconds; at most one day.</value>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Checks all values.</summary>
    /// <param name="frameBytes">The largest frame of the transport.</param>
    /// <param name="payloadBytesLimit">The largest payload.</param>
    /// <returns>A sentence for each problem; none if the settings are valid.</returns>
    public IReadOnlyList<string> Validate(int frameBytes, int payloadBytesLimit)
    {
        int room = frameBytes - 1024;
        long chunks = payloadBytesLimit / Math.Max(1, ChunkBytes);
        return SettingsCheck.Problems(
            (ThresholdBytes >= 0 && ThresholdBytes <= room,
                "ThresholdBytes must not be negative, and must be at least 1 KiB below Transport.FrameBytes."),
            (ChunkBytes >= 1024 && ChunkBytes <= Math.Min(room, ProtocolLimits.ChunkBytes),
                "ChunkBytes must be between 1 KiB and 256 KiB, and at least 1 KiB below Transport.FrameBytes."),
            (chunks <= Math.Min(ProtocolLimits.ChunksPerPayload, room / ChunkHash.Size) - 2,
                "ChunkBytes must be large enough to split PayloadBytesLimit into fewer than "
                + $"{ProtocolLimits.ChunksPerPayload} chunks, and Transport.FrameBytes must have room for 16 bytes per "
                + "chunk."),
            (ChunksInFlightPerPeer is >= 1 and <= ProtocolLimits.ChunksPerPull,
                $"ChunksInFlightPerPeer must be between 1 and {ProtocolLimits.ChunksPerPull}."),
            (BytesLimit / 2 >= payloadBytesLimit, "BytesLimit must be at least twice PayloadBytesLimit."),
            (StallTimeout > TimeSpan.Zero && StallTimeout <= TimeSpan.FromDays(1),
                "StallTimeout must be positive and at most one day."));
    }
}
