using System.Buffers.Text;
using System.Security.Cryptography;

namespace NodeGroups.Transport;

/// <summary>A secret that all nodes of a cluster share: <c>ngkey1_</c>, then the base64url form of 32 random bytes and
/// the first 4 bytes of their SHA-256.</summary>
/// <remarks>Neither <see cref="ToString"/> nor any exception message contains a part of the secret.</remarks>
internal sealed class ClusterKey
{
    public const string Prefix = "ngkey1_";

    /// <summary>The length of a key's text, including the prefix.</summary>
    public const int Length = 7 + TextLength;

    private const int SecretBytes = 32;
    private const int ChecksumBytes = 4;
    private const int TextLength = (SecretBytes + ChecksumBytes) / 3 * 4;

    private ClusterKey(byte[] secret) => Secret = secret;

    /// <summary>Gets the 32 bytes. Never log them.</summary>
    public byte[] Secret { get; }

    /// <summary>Makes a key from the system's random numbers.</summary>
    public static string Create() => Format(RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Reads one key or several, separated by commas, semicolons or white space.</summary>
    /// <exception cref="FormatException">There is none, or one is not valid; the message says what is
    /// wrong.</exception>
    public static IReadOnlyList<ClusterKey> ParseAll(string text) => KeyText.Read(text);

    /// <summary>Reads the keys in the text of a file: one a line, <c>#</c> starts a comment.</summary>
    /// <exception cref="FormatException">There is none, or one is not valid.</exception>
    public static IReadOnlyList<ClusterKey> ParseFile(string path, string content) => KeyText.ReadFile(path, content);

    /// <summary>Returns whether a text contains a key, even a damaged key, or ends with a key that lacks its
    /// prefix.</summary>
    public static bool IsIn(string? text) =>
        (text?.IndexOf(Prefix, StringComparison.Ordinal) is >= 0 and int start && text.Length - start >= TextLength / 2)
        || (text is { Length: >= TextLength } && ReadSecret(text.AsSpan()[^TextLength..]) is not null);

    /// <summary>Omits the secret.</summary>
    public override string ToString() => "cluster key";

    internal static string Format(byte[] secret)
    {
        byte[] bytes = [.. secret, .. SHA256.HashData(secret).AsSpan(0, ChecksumBytes)];
        return Prefix + Base64Url.EncodeToString(bytes);
    }

    /// <summary>Reads a text that begins with <see cref="Prefix"/>.</summary>
    /// <exception cref="FormatException">It is no valid key.</exception>
    internal static ClusterKey Parse(ReadOnlySpan<char> text)
    {
        if (text.Length != Length)
        {
            throw new FormatException(
                $"The cluster key has {text.Length} characters instead of {Length}. It is truncated, or followed by "
                + "other text.");
        }

        return new ClusterKey(ReadSecret(text[Prefix.Length..])
            ?? throw new FormatException(
                "The cluster key has an invalid checksum, so at least one character is wrong."));
    }

    /// <summary>Returns the secret in the characters after the prefix; null if its checksum does not fit.</summary>
    private static byte[]? ReadSecret(ReadOnlySpan<char> text)
    {
        byte[] bytes = new byte[SecretBytes + ChecksumBytes];
        bool isRead = Base64Url.IsValid(text, out int length) && length == bytes.Length
            && Base64Url.DecodeFromChars(text, bytes) == bytes.Length;
        byte[] secret = bytes[..SecretBytes];
        return isRead && SHA256.HashData(secret).AsSpan(0, ChecksumBytes).SequenceEqual(bytes.AsSpan(SecretBytes)) ? secret : null;
    }
}
