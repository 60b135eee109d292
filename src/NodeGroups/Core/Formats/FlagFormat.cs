namespace NodeGroups;

/// <summary>The payload format for a Boolean, as one byte.</summary>
internal sealed class FlagFormat : ValueFormat<bool>
{
    public static FlagFormat Instance { get; } = new();

    public override byte[] Write(bool value) => [value ? (byte)1 : (byte)0];

    public override bool TryRead(ReadOnlyMemory<byte> payload, out bool value)
    {
        value = payload.Span is [1];
        return payload.Span is [0 or 1];
    }
}
