using System.Buffers.Binary;

namespace NodeGroups.Caching;

/// <summary>The kind of a cache invalidation. The numbers are part of the wire format.</summary>
internal enum NoticeKind : byte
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
/// <remarks>The timestamps precede the invalidation, disguised as a greeting whose first ID is zero. Version 0.1.1443
/// ignores that, but would warn about a new kind.</remarks>
internal readonly record struct Notice(NoticeKind Kind, ReadOnlyMemory<byte> Content)
{
    private const int HeadBytes = 1 + sizeof(int);
    private const int ChangedOffset = NodeId.SizeInBytes;
    private const int PublishedOffset = ChangedOffset + sizeof(long);
    private const int TimesBytes = PublishedOffset + sizeof(long);

    public static Notice Clear => new(NoticeKind.Clear, default);

    /// <summary>Gets whether this node published a received invalidation.</summary>
    public bool IsFromThisNode { get; init; }

    /// <summary>Gets when the change started and when it had reached the L2 cache, in the publisher's UTC ticks. The
    /// first is 0 for storing or undoing a factory's result, which makes no other result stale. Version 0.1.1443 sends
    /// no times.</summary>
    public (long Changed, long Published)? Times { get; init; }

    public int Size => HeadBytes + Content.Length + (Times is null ? 0 : HeadBytes + TimesBytes);

    public static byte[] Write(List<Notice> notices)
    {
        byte[] message = new byte[notices.Sum(static notice => notice.Size)];
        Span<byte> rest = message;
        foreach (Notice notice in notices)
        {
            if (notice.Times is { } times)
            {
                Span<byte> content = WriteHead(ref rest, NoticeKind.Greeting, TimesBytes);
                BinaryPrimitives.WriteInt64LittleEndian(content[ChangedOffset..], times.Changed);
                BinaryPrimitives.WriteInt64LittleEndian(content[PublishedOffset..], times.Published);
            }

            notice.Content.Span.CopyTo(WriteHead(ref rest, notice.Kind, notice.Content.Length));
        }

        return message;
    }

    /// <summary>Reads the first invalidation of a message, and advances past it.</summary>
    /// <returns>False if the message does not start with a whole invalidation.</returns>
    public static bool TryRead(ref ReadOnlyMemory<byte> message, out Notice notice)
    {
        if (!TryReadWithoutTimes(ref message, out notice))
        {
            return false;
        }

        ReadOnlySpan<byte> content = notice.Content.Span;
        if (notice.Kind != NoticeKind.Greeting
            || content.Length != TimesBytes
            || content[..ChangedOffset].ContainsAnyExcept((byte)0))
        {
            return true;
        }

        long changed = BinaryPrimitives.ReadInt64LittleEndian(content[ChangedOffset..]);
        long published = BinaryPrimitives.ReadInt64LittleEndian(content[PublishedOffset..]);
        bool isWhole = TryReadWithoutTimes(ref message, out notice);
        notice = notice with { Times = (changed, published) };
        return isWhole;
    }

    /// <returns>The span for the content.</returns>
    private static Span<byte> WriteHead(scoped ref Span<byte> rest, NoticeKind kind, int length)
    {
        rest[0] = (byte)kind;
        BinaryPrimitives.WriteInt32LittleEndian(rest[1..], length);
        Span<byte> content = rest.Slice(HeadBytes, length);
        rest = rest[(HeadBytes + length)..];
        return content;
    }

    private static bool TryReadWithoutTimes(ref ReadOnlyMemory<byte> message, out Notice notice)
    {
        int length = message.Length < HeadBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(message.Span[1..]);
        if (length < 0 || length > message.Length - HeadBytes)
        {
            notice = default;
            return false;
        }

        notice = new Notice((NoticeKind)message.Span[0], message.Slice(HeadBytes, length));
        message = message[notice.Size..];
        return true;
    }
}
