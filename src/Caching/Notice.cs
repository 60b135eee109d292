using System.Buffers.Binary;

namespace NodeGroups.Caching;

/// <summary>What a notice means. The numbers are on the wire.</summary>
internal enum NoticeKind : byte
{
    /// <summary>Every cache must clear itself. There is no content.</summary>
    Clear = 1,

    /// <summary>The ids of members that the publisher has just met; see <see cref="MemberWatch"/>.</summary>
    Greeting = 2,

    /// <summary>A key of HybridCache.</summary>
    Key = 3,

    /// <summary>A tag of HybridCache.</summary>
    Tag = 4,

    /// <summary>A message of FusionCache.</summary>
    Message = 5,
}

/// <summary>One invalidation. A gossip message has one or more, each as its kind, its length and its content.</summary>
internal readonly record struct Notice(NoticeKind Kind, ReadOnlyMemory<byte> Content)
{
    private const int HeadBytes = 1 + sizeof(int);

    public static Notice Clear => new(NoticeKind.Clear, default);

    /// <summary>Gets a value indicating whether a received notice was published by this node.</summary>
    public bool IsFromThisNode { get; init; }

    public int Size => HeadBytes + Content.Length;

    public static byte[] Write(List<Notice> notices)
    {
        byte[] message = new byte[notices.Sum(static notice => notice.Size)];
        Span<byte> rest = message;
        foreach (Notice notice in notices)
        {
            rest[0] = (byte)notice.Kind;
            BinaryPrimitives.WriteInt32LittleEndian(rest[1..], notice.Content.Length);
            notice.Content.Span.CopyTo(rest[HeadBytes..]);
            rest = rest[notice.Size..];
        }

        return message;
    }

    /// <summary>Takes the first notice off a message.</summary>
    /// <returns>False if the message does not start with a whole notice.</returns>
    public static bool TryRead(ref ReadOnlyMemory<byte> message, out Notice notice)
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
