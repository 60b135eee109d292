using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace NodeGroups;

/// <summary>The payload format for a string, as UTF-8.</summary>
internal sealed class TextFormat : ValueFormat<string>
{
    public static TextFormat Instance { get; } = new();

    public override byte[] Write(string value) => Encoding.UTF8.GetBytes(value);

    public override bool TryRead(ReadOnlyMemory<byte> payload, [MaybeNull] out string value)
    {
        value = Utf8Text.Read(payload.Span);
        return true;
    }
}
