namespace NodeGroups.Protocol;

/// <summary>Reads the message type of an encoded frame without decoding the frame, and tells whether the frame may
/// overtake queued gossip.</summary>
internal static class FrameTags
{
    private const int TagOffset = 10;

    public static MessageTag Of(ReadOnlySpan<byte> frame) => (MessageTag)frame[TagOffset];

    /// <summary>
    /// Returns whether a frame may overtake queued gossip. Calls, acknowledgements and channel batches may, because
    /// they need to stay in order only among themselves. Other gossip refers to the rumors before it, or measures their
    /// queue.
    /// </summary>
    public static bool MayPassGossip(ReadOnlySpan<byte> frame) =>
        frame.Length > FrameHeader.Size
        && (IsOfCall(Of(frame)) || Of(frame) is MessageTag.Receipt or MessageTag.ChannelBatch);

    /// <summary>Returns whether a message belongs to a call, so that its body starts with the call's number.</summary>
    public static bool IsOfCall(MessageTag tag) =>
        tag is MessageTag.CallRequest or MessageTag.CallReply or MessageTag.CallCancel or MessageTag.CallHeaders;
}
