using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace NodeGroups.RateLimiting;

/// <summary>Whose permits are counted. Clients choose keys, so a hash gives them a fixed size, and keeps addresses and API keys on
/// their instance.</summary>
internal readonly record struct PermitKey(ulong High, ulong Low, TimeSpan Window)
{
    public static readonly TimeSpan LongestWindow = TimeSpan.FromDays(365);

    public static PermitKey Of(string key, TimeSpan window)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(MemoryMarshal.AsBytes(key.AsSpan()), hash);
        return new PermitKey(BinaryPrimitives.ReadUInt64LittleEndian(hash), BinaryPrimitives.ReadUInt64LittleEndian(hash[sizeof(ulong)..]), window);
    }

    /// <summary>Has a random seed, so that no client can choose keys that collide in a table.</summary>
    public override int GetHashCode() => HashCode.Combine(High, Low, Window);
}

/// <summary>The permits of a key's present window. It has a duration and no date, so clocks may differ.</summary>
internal readonly record struct PermitCount(PermitKey Key, int Used, TimeSpan TimeLeft);

/// <summary>Requests permits from the owner of a key.</summary>
/// <param name="Known">The count that the sender knows, which a new owner may not have yet.</param>
/// <param name="Permits">The permits; 0 only asks whether one is left.</param>
/// <param name="Limit">The permits of a window.</param>
/// <param name="IsForwarded">Whether it comes from a former owner. Its receiver forwards it again only if it cannot
/// circle.</param>
internal sealed record PermitRequest(PermitCount Known, int Permits, int Limit, bool IsForwarded = false);

internal sealed record PermitAnswer(bool IsGranted, PermitCount Count);
