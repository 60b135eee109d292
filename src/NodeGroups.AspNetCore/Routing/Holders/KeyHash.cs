using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace NodeGroups.Routing;

/// <summary>Stands for a key of any length. Clients choose keys, so the hash is cryptographic.</summary>
internal readonly record struct KeyHash(ulong High, ulong Low)
{
    /// <summary>Gets a short form for sets in which a collision only delays a key.</summary>
    public int Prefix => (int)High;

    public static KeyHash Of(string key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(MemoryMarshal.AsBytes(key.AsSpan()), hash);
        return new KeyHash(
            BinaryPrimitives.ReadUInt64LittleEndian(hash), BinaryPrimitives.ReadUInt64LittleEndian(hash[sizeof(ulong)..]));
    }

    /// <remarks>Seeded per process, so that no client can choose keys that share a bucket.</remarks>
    public override int GetHashCode() => HashCode.Combine(High, Low);
}
