using System.Diagnostics;

namespace NodeGroups.Fuzzing;

/// <summary>Searches for inputs whose time grows faster than their length: a part of an input is repeated until it
/// fills 4 KiB and 64 KiB. The fastest of several runs counts, as other programs disturb the clock.</summary>
internal sealed class GrowthCheck(Decoder decoder, Mutator mutator)
{
    public const string Problem = "takes more than linear time";

    private const int ShortBytes = 4096;
    private const int Ratio = 16;
    private const int PartLimit = 48;

    /// <summary>Linear time takes 16 times as long, and quadratic time 256 times. Caches and the heap of large objects
    /// alone can double the time for each byte.</summary>
    private const int Tolerance = 4 * Ratio;

    private static readonly long s_shortest = TimeSpan.FromMicroseconds(50).Ticks;

    private readonly DecoderCheck _check = new(decoder);

    /// <summary>Examines a random part of a random input.</summary>
    /// <returns>The longer input if it takes too long; otherwise null.</returns>
    public byte[]? Run(IReadOnlyList<byte[]> inputs)
    {
        byte[] input = inputs[mutator.Below(inputs.Count)];
        int at = mutator.Below(input.Length + 1);
        int count = Math.Min(input.Length - at, 1 + mutator.Below(PartLimit));
        if (count == 0)
        {
            return null;
        }

        byte[] shorter = Stretch(input, at, count, ShortBytes);
        byte[] longer = Stretch(input, at, count, Ratio * ShortBytes);
        for (int runs = 1; runs <= 64; runs *= 4)
        {
            if (Measure(longer, runs) <= Tolerance * Math.Max(s_shortest, Measure(shorter, runs)))
            {
                return null;
            }
        }

        return longer;
    }

    private byte[] Stretch(byte[] input, int at, int count, int length)
    {
        ReadOnlySpan<byte> part = input.AsSpan(at, count);
        int end = at + (length / count * count);
        byte[] stretched = new byte[input.Length - at + end];
        input.AsSpan(0, at).CopyTo(stretched);
        for (int i = at; i < end; i += count)
        {
            part.CopyTo(stretched.AsSpan(i));
        }

        input.AsSpan(at).CopyTo(stretched.AsSpan(end));
        decoder.Seal?.Invoke(stretched);
        return stretched;
    }

    private long Measure(byte[] input, int runs)
    {
        long fastest = long.MaxValue;
        for (int i = 0; i < runs; i++)
        {
            long start = Stopwatch.GetTimestamp();
            _check.Run(input);
            fastest = Math.Min(fastest, Stopwatch.GetElapsedTime(start).Ticks);
        }

        return fastest;
    }
}
