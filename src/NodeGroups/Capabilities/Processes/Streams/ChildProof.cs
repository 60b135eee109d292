using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace NodeGroups.Processes;

/// <summary>
/// Proves that a child listens at the address it reports. The parent sends a random question and its answer through the
/// private pipe, then asks the question at that address. Both are used once.
/// </summary>
/// <remarks>A keyed hash would prove no more, as a node between the two could forward it as well, and it would load a
/// library for cryptography into each child.</remarks>
internal sealed record ChildProof(string Question, string Answer)
{
    /// <summary>The hexadecimal digits of each text: 32 random bytes.</summary>
    public const int Digits = 64;

    public static ChildProof Create() => new(
        RandomNumberGenerator.GetHexString(Digits, lowercase: true),
        RandomNumberGenerator.GetHexString(Digits, lowercase: true));

    public bool IsQuestion(string text) => AreSame(Question, text);

    public bool IsAnswer(string text) => AreSame(Answer, text);

    /// <summary>Never the secrets.</summary>
    public override string ToString() => nameof(ChildProof);

    /// <summary>Takes the same time wherever the texts differ.</summary>
    private static bool AreSame(string secret, string text) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(secret.AsSpan()), MemoryMarshal.AsBytes(text.AsSpan()));
}
