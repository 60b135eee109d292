using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace NodeGroups.Processes;

/// <summary>A challenge and response that prove that a child node listens at the address it reports.</summary>
/// <remarks>The parent sends both random values through the child's standard input. It then sends the challenge to the
/// reported address, and expects the response. Each pair serves one child. A keyed hash would prove no more, because a
/// node in between could forward it too. It would also load a cryptography library into each child.</remarks>
internal sealed record ChildProof(string Challenge, string Response)
{
    /// <summary>The hexadecimal digits of each text: 32 random bytes.</summary>
    public const int Digits = 64;

    public static ChildProof Create() => new(
        RandomNumberGenerator.GetHexString(Digits, lowercase: true),
        RandomNumberGenerator.GetHexString(Digits, lowercase: true));

    public bool IsChallenge(string text) => AreSame(Challenge, text);

    public bool IsResponse(string text) => AreSame(Response, text);

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => nameof(ChildProof);

    /// <summary>Compares in constant time.</summary>
    private static bool AreSame(string secret, string text) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(secret.AsSpan()), MemoryMarshal.AsBytes(text.AsSpan()));
}
