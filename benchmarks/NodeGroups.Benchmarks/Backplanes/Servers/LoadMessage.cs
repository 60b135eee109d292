using System.Globalization;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>A message to the clients. It travels as 64 characters.</summary>
/// <param name="Load">The id of its load.</param>
/// <param name="Number">Its place in the load, from 0.</param>
/// <param name="SentAt">The timestamp of its send. The processes of a machine share that clock.</param>
internal readonly record struct LoadMessage(int Load, int Number, long SentAt)
{
    public static LoadMessage Parse(string text) => new(
        int.Parse(text.AsSpan(0, 16), CultureInfo.InvariantCulture),
        int.Parse(text.AsSpan(16, 16), CultureInfo.InvariantCulture),
        long.Parse(text.AsSpan(32), CultureInfo.InvariantCulture));

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Load:D16}{Number:D16}{SentAt:D32}");
}
