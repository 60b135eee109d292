using NodeGroups.Gossip;

namespace NodeGroups.Protocol;

/// <summary>Settings of messages that are too large for one frame. Immutable.</summary>
/// <remarks>
/// Such a payload is announced by a description, with 16 bytes for each chunk. Members then fetch the chunks along
/// several trees, so that each member uploads about as much as it downloads.
/// </remarks>
public sealed record LargePayloadSettings
{
    /// <summary>Gets the largest payload that travels in one frame, in bytes. Larger ones travel in chunks.</summary>
    /// <value>64 KiB; at least 1 KiB below the largest frame.</value>
    public int ThresholdBytes { get; init; } = 64 * 1024;

    /// <summary>Gets the largest chunk, in bytes. A payload of less than 512 such chunks is cut into smaller
    /// ones.</summary>
    /// <value>64 KiB; 1 KiB to 256 KiB, and at least 1 KiB below the largest frame. The largest payload must fit into
    /// 4,094 chunks.</value>
    public int ChunkBytes { get; init; } = 64 * 1024;

    /// <summary>Gets the most requested chunks that may be on their way from one peer. A node requests fewer while they
    /// wait in queues.</summary>
    /// <value>64; 1 to 64.</value>
    public int ChunksInFlightPerPeer { get; init; } = 64;

    /// <summary>Gets how many bytes of large payloads this node holds, over all groups: those that it receives, and
    /// those that it keeps for others.</summary>
    /// <value>256 MiB; at least twice <see cref="GossipSettings.PayloadBytesLimit"/>.</value>
    /// <remarks>
    /// At the limit, the oldest complete payloads that no member is fetching are removed. If that is not enough, new
    /// publications, which get at most half of the memory, and announced payloads wait. A payload that waits longer
    /// than <see cref="GossipSettings.Retention"/> is lost, and counted.
    /// </remarks>
    public long BytesLimit { get; init; } = 256L * 1024 * 1024;

    /// <summary>Gets how long an incomplete payload is kept after its last new chunk. Then it is lost, and
    /// counted. It is kept ten times as long while this node hears its origin.</summary>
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
                "ThresholdBytes must be zero or more, and at least 1 KiB below Transport.FrameBytes."),
            (ChunkBytes >= 1024 && ChunkBytes <= Math.Min(room, ProtocolLimits.ChunkBytes),
                "ChunkBytes must be 1 KiB to 256 KiB, and at least 1 KiB below Transport.FrameBytes."),
            (chunks <= Math.Min(ProtocolLimits.ChunksPerPayload, room / ChunkHash.Size) - 2,
                $"ChunkBytes must be so large that PayloadBytesLimit has fewer than {ProtocolLimits.ChunksPerPayload} "
                + "chunks, and Transport.FrameBytes room for 16 bytes for each."),
            (ChunksInFlightPerPeer is >= 1 and <= ProtocolLimits.ChunksPerPull,
                $"ChunksInFlightPerPeer must be 1 to {ProtocolLimits.ChunksPerPull}."),
            (BytesLimit / 2 >= payloadBytesLimit, "BytesLimit must be at least twice PayloadBytesLimit."),
            (StallTimeout > TimeSpan.Zero && StallTimeout <= TimeSpan.FromDays(1),
                "StallTimeout must be above zero and at most one day."));
    }
}
