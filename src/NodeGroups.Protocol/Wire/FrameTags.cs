namespace NodeGroups.Protocol;

/// <summary>Reads what kind of message a frame has, without decoding it.</summary>
internal static class FrameTags
{
    private const int TagPlace = 10;

    public static MessageTag Of(ReadOnlySpan<byte> frame) => (MessageTag)frame[TagPlace];

    /// <summary>Returns whether a frame belongs to a call or is a receipt. Those need their order only among
    /// themselves. Other gossip is about the rumors before it, or tests the queue in which they stand.</summary>
    public static bool MayPassGossip(ReadOnlySpan<byte> frame) => frame.Length > FrameHeader.Size
        && Of(frame) is MessageTag.CallRequest or MessageTag.CallReply or MessageTag.CallCancel or MessageTag.Receipt;
}
