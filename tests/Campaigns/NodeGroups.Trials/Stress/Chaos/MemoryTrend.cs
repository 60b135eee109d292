using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Compares the memory of the first minutes with that of the last. Single measurements differ by a fifth, as
/// nodes that have just joined hold more than others, so the medians of many are compared.</summary>
internal sealed class MemoryTrend
{
    /// <summary>By how much the median may grow.</summary>
    private const double Growth = 1.1;

    /// <summary>What is loaded and compiled in the first while does not count.</summary>
    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan s_span = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly List<(TimeSpan Time, long Bytes)> _samples = [];

    /// <summary>Measures after a full collection, if the last measurement is some seconds old.</summary>
    /// <param name="time">The time since the start.</param>
    public void Measure(TimeSpan time)
    {
        if (_samples.Count == 0 || time - _samples[^1].Time >= s_interval)
        {
            _samples.Add((time, GC.GetTotalMemory(forceFullCollection: true)));
        }
    }

    /// <summary>Describes the trend.</summary>
    /// <exception cref="StressFailedException">Memory has grown by more than a tenth.</exception>
    public string Check()
    {
        TimeSpan end = _samples[^1].Time;
        if (end < s_warmUp + (2 * s_span))
        {
            return Describe(_samples[^1].Bytes);
        }

        long first = MedianBetween(s_warmUp, s_warmUp + s_span);
        long last = MedianBetween(end - s_span, end);
        return last <= first * Growth
            ? $"{Describe(first)}, then {Describe(last)}"
            : throw new StressFailedException($"memory grew from {Describe(first)} to {Describe(last)}.");
    }

    private static string Describe(long bytes) =>
        string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:0.0} MB");

    private long MedianBetween(TimeSpan from, TimeSpan to)
    {
        long[] bytes = [.. _samples.Where(one => one.Time >= from && one.Time <= to).Select(one => one.Bytes).Order()];
        return bytes[bytes.Length / 2];
    }
}
