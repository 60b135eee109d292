using System.Runtime.InteropServices;

namespace NodeGroups.Gossip;

/// <summary>Copies a rumor's payload out of a much larger shared buffer, so that retaining the payload does not keep
/// that buffer in use.</summary>
internal static class PayloadCopy
{
    /// <summary>Returns the payload in an array of its own, or in one that holds little else.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> payload) =>
        IsMostOfItsArray(payload) ? payload : payload.ToArray();

    private static bool IsMostOfItsArray(ReadOnlyMemory<byte> payload) =>
        MemoryMarshal.TryGetArray(payload, out ArraySegment<byte> segment)
        && (segment.Array is null || segment.Array.Length - payload.Length <= payload.Length / 4);
}
