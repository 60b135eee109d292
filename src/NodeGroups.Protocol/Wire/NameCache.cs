using System.Text;

namespace NodeGroups.Protocol;

/// <summary>Caches the names and addresses in decoded frames, so that repeated ones need no allocation or
/// validation.</summary>
/// <remarks>
/// The cache is direct-mapped: each value has one slot, and replaces the value in that slot. The number of slots
/// doubles, up to a limit, while more than a fifth of the lookups collide. A peer that sends names with equal hashes
/// can therefore make the cache useless, but not slow. Not thread-safe.
/// </remarks>
internal sealed class NameCache
{
    private const int InitialSlots = 32;
    private const int Limit = 2048;
    private GroupName[] _names = new GroupName[InitialSlots];
    private NodeAddress[] _addresses = new NodeAddress[InitialSlots];
    private int _missedNames;
    private int _missedAddresses;

    /// <summary>Gets a name; returns false if the bytes are not valid.</summary>
    public bool TryGet(ReadOnlySpan<byte> bytes, out GroupName name)
    {
        uint hash = Checksum.Compute(bytes);
        ref GroupName slot = ref _names[hash & (uint)(_names.Length - 1)];
        if (!slot.IsNone && Ascii.Equals(bytes, slot.Value))
        {
            name = slot;
            _missedNames -= _missedNames > 0 ? 1 : 0;
            return true;
        }

        if (!TryRead(bytes, out name))
        {
            return false;
        }

        if (!slot.IsNone && Grow(ref _names, ref _missedNames))
        {
            slot = ref _names[hash & (uint)(_names.Length - 1)];
        }

        slot = name;
        return true;
    }

    /// <summary>Gets an address; returns false if the host is not valid.</summary>
    public bool TryGet(ReadOnlySpan<byte> host, int port, out NodeAddress address)
    {
        uint hash = Checksum.Compute(host) + (uint)port;
        ref NodeAddress slot = ref _addresses[hash & (uint)(_addresses.Length - 1)];
        if (slot.Port == port && !slot.IsNone && Ascii.Equals(host, slot.Host))
        {
            address = slot;
            _missedAddresses -= _missedAddresses > 0 ? 1 : 0;
            return true;
        }

        if (!TryRead(host, port, out address))
        {
            return false;
        }

        if (!slot.IsNone && Grow(ref _addresses, ref _missedAddresses))
        {
            slot = ref _addresses[hash & (uint)(_addresses.Length - 1)];
        }

        slot = address;
        return true;
    }

    /// <summary>Reads an address without a cache; returns false if the host is not valid, or not in lower
    /// case.</summary>
    public static bool TryRead(ReadOnlySpan<byte> host, int port, out NodeAddress address)
    {
        string text = Encoding.ASCII.GetString(host);
        bool isValid = NodeAddress.IsHost(text) && text.AsSpan().SequenceEqual(text.ToLowerInvariant());
        address = isValid ? new NodeAddress(text, port) : default;
        return isValid;
    }

    /// <summary>Reads a name without a cache; returns false if the bytes are not valid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out GroupName name)
    {
        string text = Encoding.ASCII.GetString(bytes);
        bool isValid = NameRules.IsValid(text);
        name = isValid ? new GroupName(text) : default;
        return isValid;
    }

    /// <summary>Counts a collision, which weighs as much as four hits. After too many collisions, it replaces the array
    /// with an empty one of twice the size.</summary>
    /// <returns>Whether the array was replaced.</returns>
    private static bool Grow<T>(ref T[] slots, ref int missed)
    {
        missed += 4;
        if (slots.Length == Limit || missed < 2 * slots.Length)
        {
            return false;
        }

        slots = new T[2 * slots.Length];
        missed = 0;
        return true;
    }
}
