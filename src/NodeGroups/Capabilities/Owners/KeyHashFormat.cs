using System.Diagnostics.CodeAnalysis;
using NodeGroups.Protocol;

namespace NodeGroups.Owners;

/// <summary>The wire format of the lists of 64-bit numbers that job owners exchange: the hashes of job keys, or an
/// <see cref="OwnerState"/>. Readers ignore trailing bytes, so that later versions can add fields.</summary>
internal sealed class KeyHashFormat : ValueFormat<ulong[]>
{
    /// <summary>The most hashes in one message.</summary>
    public const int Limit = 4096;

    private const int CountBytes = 5;

    public static KeyHashFormat Instance { get; } = new();

    public override byte[] Write(ulong[] value)
    {
        byte[] buffer = new byte[CountBytes + (value.Length * sizeof(ulong))];
        WireWriter writer = new(buffer);
        writer.WriteWords(value);
        return buffer[..writer.Position];
    }

    public override bool TryRead(ReadOnlyMemory<byte> payload, [MaybeNull] out ulong[] value)
    {
        WireReader reader = new(payload, position: 0, names: null, copiesPayload: false);
        return reader.TryReadWords(Limit, out value);
    }
}
