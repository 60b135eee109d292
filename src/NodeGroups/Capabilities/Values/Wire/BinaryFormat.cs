using System.Diagnostics.CodeAnalysis;
using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>The base class of the binary formats in which members exchange shared values. Readers ignore trailing
/// bytes, so later versions can append fields.</summary>
/// <remarks>JSON is avoided because every node sends such a message at startup, and would have to load the
/// serializer.</remarks>
internal abstract class BinaryFormat<T> : ValueFormat<T>
    where T : class
{
    public sealed override byte[] Write(T value)
    {
        byte[] buffer = new byte[EntryWire.MessageBytes + SizeOfList(value)];
        WireWriter writer = new(buffer);
        Write(ref writer, value);
        return buffer[..writer.Position];
    }

    public sealed override ReadOnlyMemory<byte> Write(T value, PayloadBuffer buffer)
    {
        Memory<byte> memory = buffer.Reserve(EntryWire.MessageBytes + SizeOfList(value));
        WireWriter writer = new(memory.Span);
        Write(ref writer, value);
        return memory[..writer.Position];
    }

    public sealed override bool TryRead(ReadOnlyMemory<byte> payload, [MaybeNull] out T value)
    {
        WireReader reader = new(payload, position: 0, names: null, copiesPayload: false);
        value = Read(ref reader);
        return value is not null;
    }

    /// <summary>Returns an upper bound for the size of the message's list.</summary>
    protected abstract int SizeOfList(T value);

    protected abstract void Write(ref WireWriter writer, T value);

    /// <returns>The message; null if the bytes are invalid.</returns>
    protected abstract T? Read(ref WireReader reader);
}
