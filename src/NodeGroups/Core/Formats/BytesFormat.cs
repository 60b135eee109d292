using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>The payload format for raw bytes, which are sent unchanged.</summary>
internal sealed class BytesFormat : ValueFormat<ReadOnlyMemory<byte>>
{
    private static JsonTypeInfo<ReadOnlyMemory<byte>>? s_json;

    public static BytesFormat Instance { get; } = new();

    /// <summary>Gets JSON metadata for the public property of a topic of bytes. Nothing is written with it.</summary>
    public static JsonTypeInfo<ReadOnlyMemory<byte>> Json =>
        s_json ??= JsonMetadataServices.CreateValueInfo<ReadOnlyMemory<byte>>(
            new JsonSerializerOptions(), JsonMetadataServices.ReadOnlyMemoryByteConverter);

    public override byte[] Write(ReadOnlyMemory<byte> value) => value.ToArray();

    public override ReadOnlyMemory<byte> Write(ReadOnlyMemory<byte> value, PayloadBuffer buffer) =>
        buffer.Copy(value.Span);

    public override bool TryRead(ReadOnlyMemory<byte> payload, out ReadOnlyMemory<byte> value)
    {
        // The application may keep the bytes, so copy them if they would keep a much larger array alive.
        bool isShared = MemoryMarshal.TryGetArray(payload, out ArraySegment<byte> segment)
            && segment.Array?.Length > 2 * payload.Length;
        value = isShared ? payload.ToArray() : payload;
        return true;
    }
}
