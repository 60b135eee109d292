using System.Text.Unicode;

namespace NodeGroups.Protocol;

/// <summary>The limits and validity rules of the wire format, which both senders and receivers check.</summary>
internal static class WireLimits
{
    /// <summary>The longest trace context, in ASCII characters; W3C's has 55.</summary>
    public const int TraceParentBytes = 128;

    /// <summary>The minimum size of a member record: ID, name length, one-character host, port, status, incarnation and
    /// group count.</summary>
    public const int MemberBytes = NodeId.SizeInBytes + 1 + 2 + 2 + 1 + 1 + 1;

    /// <summary>The minimum size of a digest entry: origin, oldest sequence, low watermark and word count.</summary>
    public const int DigestEntryBytes = NodeId.SizeInBytes + 3;

    /// <summary>The minimum size of a lost member: one-character host, port and age.</summary>
    public const int LostMemberBytes = 2 + 2 + 1;

    /// <summary>The minimum size of a rumor's age: sequence and milliseconds.</summary>
    public const int AgeBytes = 2;

    /// <summary>The most bytes of a varint of 64 bits.</summary>
    public const int VarintBytes = 10;

    /// <summary>The most words of a chunk digest.</summary>
    public const int ChunkDigestWords = ProtocolLimits.ChunksPerPayload / 64;

    /// <summary>The longest time-out in a message. Longer ones are reduced, so that no sum of times can
    /// overflow.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromDays(24);

    /// <summary>Returns whether a status can be sent.</summary>
    public static bool IsValid(MemberStatus status) => status is >= MemberStatus.Alive and <= MemberStatus.Left;

    /// <summary>Returns whether a kind is valid in a control message. Payloads have their own message, and timers are
    /// local.</summary>
    public static bool IsValid(GossipMessageKind kind) =>
        kind is >= GossipMessageKind.Announce and <= GossipMessageKind.Hold and not GossipMessageKind.Timer;

    /// <summary>Returns whether a rumor's kind can be sent.</summary>
    public static bool IsValid(RumorKind kind) => kind is >= RumorKind.Message and <= RumorKind.LargeInvocation;

    /// <summary>Returns whether a call's result can be sent. The caller itself determines time-outs and the
    /// like.</summary>
    public static bool IsValid(CallResult result) => result is >= CallResult.Replied and <= CallResult.CallbackRevoked;

    /// <summary>Returns whether a text can be a trace context: printable ASCII within the limit, or empty.</summary>
    public static bool IsTraceParent(ReadOnlySpan<char> text) =>
        text.Length <= TraceParentBytes && !text.ContainsAnyExceptInRange('!', '~');

    /// <summary>Returns whether a text can be one of the <see cref="TraceHeaders"/>: printable ASCII and spaces.</summary>
    public static bool IsHeaderText(ReadOnlySpan<char> text) => !text.ContainsAnyExceptInRange(' ', '~');

    /// <summary>Throws if a message to be sent breaks a rule that every receiver checks.</summary>
    /// <exception cref="ArgumentException"><paramref name="valid"/> is false.</exception>
    public static void Require(bool valid)
    {
        if (!valid)
        {
            throw new ArgumentException("The message cannot be encoded, because a field is too large or not valid.");
        }
    }

    /// <summary>Truncates an error text to <see cref="ProtocolLimits.ErrorTextBytes"/>, at a character
    /// boundary.</summary>
    public static string TruncateErrorText(string text)
    {
        if (text.Length <= ProtocolLimits.ErrorTextBytes / 3)
        {
            return text;
        }

        Span<byte> bytes = stackalloc byte[ProtocolLimits.ErrorTextBytes];
        _ = Utf8.FromUtf16(text, bytes, out int read, out _);
        return text[..read];
    }
}
