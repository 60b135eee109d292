using System.Diagnostics;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>What a system has reached in its turns.</summary>
internal sealed class Figures
{
    private readonly List<double> _rates = [];
    private readonly List<double> _milliseconds = [];
    private long _operations;
    private long _allocated;
    private TimeSpan _processor;

    /// <summary>Gets the deliveries or calls a second of each turn.</summary>
    public IReadOnlyList<double> Rates => _rates;

    /// <summary>Gets the times of single operations in a quiet system.</summary>
    public IReadOnlyList<double> Milliseconds => _milliseconds;

    /// <summary>Gets the bytes allocated for each operation, on all nodes together.</summary>
    public double AllocatedBytes => _allocated / (double)_operations;

    /// <summary>Gets the processor time for each operation, on all nodes together.</summary>
    public double ProcessorMicroseconds => _processor.TotalMicroseconds / _operations;

    /// <summary>Gets the value that a share of all values does not exceed.</summary>
    public static double Quantile(IEnumerable<double> values, double share)
    {
        double[] sorted = [.. values.Order()];
        return sorted[(int)(sorted.Length * share)];
    }

    /// <summary>Measures a turn at full speed.</summary>
    public async Task AddTurnAsync(ILoad load, TimeSpan time)
    {
        long allocated = GC.GetTotalAllocatedBytes(precise: true);
        TimeSpan processor = Environment.CpuUsage.TotalTime;
        long started = Stopwatch.GetTimestamp();
        long operations = await load.RunAsync(time);
        _rates.Add(operations / Stopwatch.GetElapsedTime(started).TotalSeconds);
        _processor += Environment.CpuUsage.TotalTime - processor;
        _allocated += GC.GetTotalAllocatedBytes(precise: true) - allocated;
        _operations += operations;
    }

    /// <summary>Measures single operations.</summary>
    public async Task AddSinglesAsync(ILoad load, int count)
    {
        for (int i = 0; i < count; i++)
        {
            _milliseconds.Add(await load.TimeSingleAsync());
        }
    }
}
