using System.Buffers.Binary;

namespace NodeGroups.Caching;

/// <summary>What a notice means. The numbers are on the wire.</summary>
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

/// <summary>One invalidation. A gossip message has one or more, each as its kind, its length and its content.</summary>
/// <remarks>A notice's times precede it as a greeting that begins with an id of zeros. Caches of 0.1.1443 ignore that,
/// whereas they would warn of a new kind.</remarks>
internal readonly record struct Notice(NoticeKind Kind, ReadOnlyMemory<byte> Content)
{
    private const int HeadBytes = 1 + sizeof(int);
    private const int ChangedOffset = NodeId.SizeInBytes;
    private const int PublishedOffset = ChangedOffset + sizeof(long);
    private const int TimesBytes = PublishedOffset + sizeof(long);

    public static Notice Clear => new(NoticeKind.Clear, default);

    /// <summary>Gets a value indicating whether a received notice was published by this node.</summary>
    public bool IsFromThisNode { get; init; }

    /// <summary>Gets when the change began, and when it had reached the second level, in ticks of UTC by the
    /// publisher's clock. The first is 0 if a fill is stored or taken back, which overtakes no other fill.
    /// Caches of 0.1.1443 send no times.</summary>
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

    /// <summary>Takes the first notice off a message.</summary>
    /// <returns>False if the message does not start with a whole notice.</returns>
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

    /// <returns>The place for the content.</returns>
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
