using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace NodeGroups.RateLimiting;

/// <summary>Identifies a rate limit counter by its window and the hash of its key. Hashing bounds the size of
/// client-chosen keys, and keeps IP addresses and API keys off the network.</summary>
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

/// <summary>
/// The permits used in the current window of a rate limit key. The window's end is given as the time left, so the
/// instances' clocks may differ.
/// </summary>
internal readonly record struct PermitCount(PermitKey Key, int Used, TimeSpan TimeLeft);

/// <summary>A request for rate limit permits, sent to the instance that owns the key.</summary>
/// <param name="Known">The count that the sender knows, which a new owner may not have yet.</param>
/// <param name="Permits">The number of permits to take; 0 only checks whether any is left.</param>
/// <param name="Limit">The most permits that one window allows.</param>
/// <param name="IsForwarded">Whether a former owner forwarded the request.</param>
internal sealed record PermitRequest(PermitCount Known, int Permits, int Limit, bool IsForwarded = false);

/// <summary>The decision on a request for rate limit permits, with the resulting count.</summary>
internal sealed record PermitReply(bool IsGranted, PermitCount Count);
