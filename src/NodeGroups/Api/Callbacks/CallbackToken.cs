using System.Buffers;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>A parsed token of a remote callback: the node that owns the callback, and the secret that identifies the
/// callback on that node.</summary>
internal readonly record struct CallbackToken(NodeId Owner, NodeAddress Address, string Secret)
{
    public const int SecretDigits = 32;
    private static readonly SearchValues<char> s_digits = SearchValues.Create("0123456789abcdef");
    private const int OwnerDigits = 2 * NodeId.SizeInBytes;

    /// <exception cref="ArgumentException">The text is not a token.</exception>
    public static CallbackToken Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        int at = OwnerDigits + 1 + SecretDigits;
        if (text.Length > at && text[OwnerDigits] == '.' && text[at] == '@'
            && NodeId.TryParse(text.AsSpan(0, OwnerDigits), null, out NodeId owner)
            && NodeAddress.TryParse(text.AsSpan(at + 1), null, out NodeAddress address)
            && address.Port != 0
            && IsSecret(text.AsSpan(OwnerDigits + 1, SecretDigits)))
        {
            return new CallbackToken(owner, address, text.Substring(OwnerDigits + 1, SecretDigits));
        }

        throw new ArgumentException("The string is not a valid remote callback token.", nameof(text));
    }

    public static bool IsSecret(ReadOnlySpan<char> text) =>
        text.Length == SecretDigits && !text.ContainsAnyExcept(s_digits);

    public string ToText() => $"{Owner}.{Secret}@{Address}";

    /// <summary>Returns a description without the secret.</summary>
    public override string ToString() => $"callback of {new Peer(Owner, Address)}";
}
