using System.Buffers.Binary;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Validates the destination and length of a frame that a transport is about to send.</summary>
internal static class FrameRules
{
    /// <exception cref="ArgumentException">The address is not complete, or the bytes are not one frame within the
    /// limit.</exception>
    public static void ThrowIfInvalid(NodeAddress to, ReadOnlySpan<byte> frame, int frameLimit)
    {
        if (to.IsNone || to.Port == 0)
        {
            throw new ArgumentException("The destination address must have a host and a port.", nameof(to));
        }

        if (frame.Length < FrameHeader.Size || frame.Length > frameLimit
            || BinaryPrimitives.ReadUInt32LittleEndian(frame) != frame.Length)
        {
            throw new ArgumentException(
                $"A frame must have {FrameHeader.Size} to {frameLimit} bytes, and must start with its length. This "
                + $"frame has {frame.Length} bytes. Send less data at a time, or raise Transport.FrameBytes on all "
                + "nodes.",
                nameof(frame));
        }
    }
}
