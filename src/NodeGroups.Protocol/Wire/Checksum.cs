using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace NodeGroups.Protocol;

/// <summary>Computes the checksum of frames, CRC-32C (Castagnoli; RFC 3720, appendix B.4).</summary>
internal static class Checksum
{
    /// <summary>The length from which <see cref="Patch"/> is faster than recomputing the checksum.</summary>
    public const int PatchFrom = 4096;

    private const int LanePower = 11;
    private const int LaneBytes = 1 << LanePower;

    /// <summary>Element n is the factor by which 2ⁿ zero bytes multiply a CRC remainder.</summary>
    private static readonly uint[] s_zeros = ComputeZeros();

    /// <summary>Computes the checksum of some bytes.</summary>
    public static uint Compute(ReadOnlySpan<byte> data)
    {
        uint crc = uint.MaxValue;
        for (; data.Length >= 3 * LaneBytes && BitConverter.IsLittleEndian; data = data[(3 * LaneBytes)..])
        {
            crc = AddLanes(crc, MemoryMarshal.Cast<byte, ulong>(data));
        }

        while (data.Length >= sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(data));
            data = data[sizeof(ulong)..];
        }

        foreach (byte value in data)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return ~crc;
    }

    /// <summary>Gets the checksum after some bytes were replaced, without reading the others.</summary>
    /// <param name="checksum">The checksum before.</param>
    /// <param name="difference">The exclusive or of the checksums of the old and the new bytes.</param>
    /// <param name="following">The number of bytes after them.</param>
    public static uint Patch(uint checksum, uint difference, int following)
    {
        for (; following != 0; following &= following - 1)
        {
            difference = Multiply(difference, s_zeros[BitOperations.TrailingZeroCount(following)]);
        }

        return checksum ^ difference;
    }

    /// <summary>Processes three ranges in parallel, because a processor runs three independent CRC instructions in the
    /// time of one.</summary>
    private static uint AddLanes(uint first, ReadOnlySpan<ulong> words)
    {
        const int Words = LaneBytes / sizeof(ulong);
        (uint second, uint third) = (0, 0);
        words = words[..(3 * Words)];
        for (int i = 0; i < Words; i++)
        {
            first = BitOperations.Crc32C(first, words[i]);
            second = BitOperations.Crc32C(second, words[Words + i]);
            third = BitOperations.Crc32C(third, words[(2 * Words) + i]);
        }

        return Multiply(first, s_zeros[LanePower + 1]) ^ Multiply(second, s_zeros[LanePower]) ^ third;
    }

    /// <summary>Multiplies two remainders. The highest bit stands for x⁰.</summary>
    private static uint Multiply(uint left, uint right)
    {
        ulong product = 0;
        for (; right != 0; right &= right - 1)
        {
            product ^= (ulong)left << (BitOperations.TrailingZeroCount(right) + 1);
        }

        return BitOperations.Crc32C(0, (uint)product) ^ (uint)(product >> 32);
    }

    private static uint[] ComputeZeros()
    {
        uint[] factors = new uint[31];
        factors[0] = 1u << (31 - 8);
        for (int i = 1; i < factors.Length; i++)
        {
            factors[i] = Multiply(factors[i - 1], factors[i - 1]);
        }

        return factors;
    }
}
