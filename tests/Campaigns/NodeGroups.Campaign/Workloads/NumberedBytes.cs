using System.Buffers.Binary;

namespace NodeGroups.Campaign;

/// <summary>A message of any size, which has its number at both ends.</summary>
internal static class NumberedBytes
{
    public const int Smallest = 2 * sizeof(long);

    public static int DrawSize(Random random) => random.Next(400) switch
    {
        0 => random.Next(500_000, 1_500_000),
        < 12 => random.Next(60_000, 150_000),
        < 60 => random.Next(1000, 10_000),
        _ => random.Next(Smallest, 200),
    };

    public static byte[] Create(long number, int size)
    {
        byte[] bytes = new byte[size];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(^sizeof(long)..), number + size);
        return bytes;
    }

    public static long Read(ReadOnlySpan<byte> bytes, Referee referee)
    {
        long number = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        if (BinaryPrimitives.ReadInt64LittleEndian(bytes[^sizeof(long)..]) != number + bytes.Length)
        {
            referee.Report($"The message {number} is damaged.");
        }

        return number;
    }
}
