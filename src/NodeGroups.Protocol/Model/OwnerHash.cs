using System.Text;

namespace NodeGroups.Protocol;

/// <summary>
/// Chooses the member that owns a key, by rendezvous hashing. Each member gets a weight from the key and the member's
/// address, and the highest weight wins.
/// </summary>
/// <remarks>
/// The hash must never change between versions, or two members would both consider themselves the owner of a key.
/// </remarks>
internal static class OwnerHash
{
    private const ulong Offset = 0xCBF29CE484222325UL;
    private const ulong Prime = 0x100000001B3UL;

    /// <summary>Hashes a key: FNV-1a of its UTF-8, mixed.</summary>
    public static ulong Of(string key)
    {
        ulong hash = Offset;
        Span<byte> bytes = stackalloc byte[4];
        foreach (Rune rune in key.EnumerateRunes())
        {
            foreach (byte one in bytes[..rune.EncodeToUtf8(bytes)])
            {
                hash = Add(hash, one);
            }
        }

        return DeterministicRandom.Mix(hash);
    }

    /// <summary>Hashes an address: FNV-1a of its host and then its port, high byte first, mixed.</summary>
    public static ulong Of(NodeAddress address)
    {
        ulong hash = Offset;
        foreach (char letter in address.Host)
        {
            // The zone of an IPv6 address differs from one machine to the next.
            if (letter == '%')
            {
                break;
            }

            hash = Add(hash, (byte)letter);
        }

        return DeterministicRandom.Mix(Add(Add(hash, (byte)(address.Port >> 8)), (byte)address.Port));
    }

    public static ulong Weigh(ulong key, NodeAddress address) => DeterministicRandom.Mix(key + Of(address));

    /// <summary>Returns the owner of the key with a hash; null if there are no members.</summary>
    public static Member? FindOwner(ulong key, ReadOnlySpan<Member> members)
    {
        Member? owner = null;
        ulong greatest = 0;
        foreach (Member member in members)
        {
            ulong weight = Weigh(key, member.Address);
            if (owner is null || weight > greatest || (weight == greatest && member.Id > owner.Id))
            {
                (owner, greatest) = (member, weight);
            }
        }

        return owner;
    }

    private static ulong Add(ulong hash, byte value) => (hash ^ value) * Prime;
}
