using System.Buffers.Binary;

namespace NodeGroups.Caching;

/// <summary>The kind of a cache invalidation. The numbers are part of the wire format.</summary>
internal enum InvalidationKind : byte
{
    /// <summary>Every cache must clear itself. There is no content.</summary>
    Clear = 1,

    /// <summary>The ids of members that the publisher has just met; see <see cref="Greetings"/>.</summary>
    Greeting = 2,

    /// <summary>A key of HybridCache.</summary>
    Key = 3,

    /// <summary>A tag of HybridCache.</summary>
    Tag = 4,

    /// <summary>A message of FusionCache.</summary>
    Message = 5,
}

/// <summary>One invalidation of a HybridCache or FusionCache. A gossip message contains one or more, each encoded as
/// kind, length and content.</summary>
/// <remarks>
/// The <see cref="Times"/> precede their invalidation as an extra item of the kind
/// <see cref="InvalidationKind.Greeting"/>, a list of member IDs. The first ID is zero, which marks the item.
/// </remarks>
internal readonly record struct Invalidation(InvalidationKind Kind, ReadOnlyMemory<byte> Content)
{
    private const int HeadBytes = 1 + sizeof(int);
    private const int ChangedOffset = NodeId.SizeInBytes;
    private const int PublishedOffset = ChangedOffset + sizeof(long);
    private const int TimesBytes = PublishedOffset + sizeof(long);

    public static Invalidation Clear => new(InvalidationKind.Clear, default);

    /// <summary>Gets whether this node published a received invalidation.</summary>
    public bool IsFromThisNode { get; init; }

    /// <summary>Gets when the change started and when it had reached the L2 cache, in the publisher's UTC ticks. The
    /// first is 0 for storing or undoing a factory's result, which makes no other result stale.</summary>
    public (long Changed, long Published)? Times { get; init; }

    public int Size => HeadBytes + Content.Length + (Times is null ? 0 : HeadBytes + TimesBytes);

    public static byte[] Write(List<Invalidation> invalidations)
    {
        byte[] message = new byte[invalidations.Sum(static invalidation => invalidation.Size)];
        Span<byte> rest = message;
        foreach (Invalidation invalidation in invalidations)
        {
            if (invalidation.Times is { } times)
            {
                Span<byte> content = WriteHead(ref rest, InvalidationKind.Greeting, TimesBytes);
                BinaryPrimitives.WriteInt64LittleEndian(content[ChangedOffset..], times.Changed);
                BinaryPrimitives.WriteInt64LittleEndian(content[PublishedOffset..], times.Published);
            }

            invalidation.Content.Span.CopyTo(WriteHead(ref rest, invalidation.Kind, invalidation.Content.Length));
        }

        return message;
    }

    /// <summary>Reads the first invalidation of a message, and advances past it.</summary>
    /// <returns>False if the message does not start with a whole invalidation.</returns>
    public static bool TryRead(ref ReadOnlyMemory<byte> message, out Invalidation invalidation)
    {
        if (!TryReadWithoutTimes(ref message, out invalidation))
        {
            return false;
        }

        ReadOnlySpan<byte> content = invalidation.Content.Span;
        if (invalidation.Kind != InvalidationKind.Greeting
            || content.Length != TimesBytes
            || content[..ChangedOffset].ContainsAnyExcept((byte)0))
        {
            return true;
        }

        long changed = BinaryPrimitives.ReadInt64LittleEndian(content[ChangedOffset..]);
        long published = BinaryPrimitives.ReadInt64LittleEndian(content[PublishedOffset..]);
        bool isWhole = TryReadWithoutTimes(ref message, out invalidation);
        invalidation = invalidation with { Times = (changed, published) };
        return isWhole;
    }

    /// <returns>The span for the content.</returns>
    private static Span<byte> WriteHead(scoped ref Span<byte> rest, InvalidationKind kind, int length)
    {
        rest[0] = (byte)kind;
        BinaryPrimitives.WriteInt32LittleEndian(rest[1..], length);
        Span<byte> content = rest.Slice(HeadBytes, length);
        rest = rest[(HeadBytes + length)..];
        return content;
    }

    private static bool TryReadWithoutTimes(ref ReadOnlyMemory<byte> message, out Invalidation invalidation)
    {
        int length = message.Length < HeadBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(message.Span[1..]);
        if (length < 0 || length > message.Length - HeadBytes)
        {
            invalidation = default;
            return false;
        }

        invalidation = new Invalidation((InvalidationKind)message.Span[0], message.Slice(HeadBytes, length));
        message = message[invalidation.Size..];
        return true;
    }
}
