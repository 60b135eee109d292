using System.Buffers.Binary;

namespace NodeGroups.Protocol;

/// <summary>Identifies a request or reply among the frames queued for one address, so that the send queue can drop the
/// frames of cancelled calls.</summary>
/// <param name="Receiver">The ID of the node to which the frame is sent.</param>
/// <param name="CallId">The call's number.</param>
/// <param name="IsReply">True for a reply; false for a request or its cancellation.</param>
internal readonly record struct CallKey(UInt128 Receiver, ulong CallId, bool IsReply)
{
    private const int ReceiverOffset = 12;

    /// <summary>Reads the call of a frame, without decoding the rest.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="withdraws">Whether the frame makes an earlier frame of the same call obsolete. A cancellation
    /// withdraws the request, and a refusal withdraws the reply.</param>
    /// <returns>Null if the frame belongs to no call.</returns>
    public static CallKey? Of(ReadOnlySpan<byte> frame, out bool withdraws)
    {
        withdraws = false;
        if (frame.Length <= FrameHeader.Size || !FrameTags.IsOfCall(FrameTags.Of(frame)))
        {
            return null;
        }

        MessageTag tag = FrameTags.Of(frame);
        ReadOnlySpan<byte> body = frame[FrameHeader.Size..];
        ulong callId = 0;
        for (int i = 0; i < Math.Min(body.Length, WireLimits.VarintBytes); i++)
        {
            callId |= (ulong)(body[i] & 0x7F) << (7 * i);
            if (body[i] < 0x80)
            {
                bool isReply = tag == MessageTag.CallReply;
                withdraws = isReply ? body[(i + 1)..] is [(byte)CallResult.Refused, ..] : tag == MessageTag.CallCancel;
                return new CallKey(BinaryPrimitives.ReadUInt128LittleEndian(frame[ReceiverOffset..]), callId, isReply);
            }
        }

        return null;
    }
}
