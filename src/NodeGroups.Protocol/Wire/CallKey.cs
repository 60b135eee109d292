using System.Buffers.Binary;

namespace NodeGroups.Protocol;

/// <summary>Tells a call from all others that a node sends to one address.</summary>
/// <param name="Receiver">The receiver's id, as the frame has it.</param>
/// <param name="CallId">The call's number.</param>
internal readonly record struct CallKey(UInt128 Receiver, ulong CallId)
{
    private const int TagPlace = 10;
    private const int ReceiverPlace = 12;

    /// <summary>Reads the call of a request or a cancellation, without decoding the rest.</summary>
    /// <returns>Null if the frame has another tag.</returns>
    public static CallKey? Of(ReadOnlySpan<byte> frame, MessageTag tag)
    {
        if (frame.Length <= FrameHeader.Size || frame[TagPlace] != (byte)tag)
        {
            return null;
        }

        ulong callId = 0;
        int shift = 0;
        foreach (byte part in frame[FrameHeader.Size..Math.Min(frame.Length, FrameHeader.Size + WireLimits.VarintBytes)])
        {
            callId |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
            {
                return new CallKey(BinaryPrimitives.ReadUInt128LittleEndian(frame[ReceiverPlace..]), callId);
            }

            shift += 7;
        }

        return null;
    }
}
