using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Benchmarks.Peers;

namespace NodeGroups.Benchmarks.Brokers;

/// <summary>Measures one system in processes that have just started: cold, warm, and with a receiver stopped.</summary>
/// <param name="party">The processes.</param>
/// <param name="server">The broker, whose CPU time counts, too; null for none.</param>
/// <param name="time">The time of each load.</param>
internal sealed class BrokerRound(Party party, BrokerServer? server, TimeSpan time)
{
    private const int Bytes = 190;

    /// <summary>The most messages under way. A broker disconnects a reader that is far behind.</summary>
    private const int Burst = 50_000;

    private const int MostWarmUps = 8;

    public async Task<List<Figure>> MeasureAsync()
    {
        await party.OpenAsync();
        List<Figure> figures = [.. await MeasureSteadyAsync("cold", 10)];

        // The runtime optimizes what runs often, and a burst runs other code than single messages do.
        await WarmUpPeakAsync();
        await MeasureSteadyAsync("warm-up", 500);
        await MeasureSteadyAsync("warm-up", 20);

        figures.AddRange(await MeasureAllAsync("warm"));
        party.FreezeOne();
        figures.AddRange(await MeasureAllAsync("one stopped"));
        return figures;
    }

    /// <summary>Repeats the peak until the processes hardly compile any more. On two cores, the rate of each system rises
    /// for over ten seconds, to several times that of its first burst.</summary>
    private async Task WarmUpPeakAsync()
    {
        for (int i = 0; i < MostWarmUps; i++)
        {
            long before = (await party.GetUsageAsync()).CompiledMethods;
            await MeasurePeakAsync("warm-up");
            long compiled = (await party.GetUsageAsync()).CompiledMethods - before;
            if (Compilation.HasSettled(compiled, party.Count, time))
            {
                return;
            }
        }
    }

    private async Task<Figure[]> MeasureAllAsync(string state) =>
        [.. await MeasureSteadyAsync(state, 10), .. await MeasureSteadyAsync(state, 500), .. await MeasurePeakAsync(state)];

    private async Task<Figure[]> MeasureSteadyAsync(string state, int rate)
    {
        TimeSpan before = await GetProcessorTimeAsync();
        Passage passage = await party.CarryAsync(new Series(Bytes, long.MaxValue, time, TimeSpan.FromSeconds(1) / rate));
        TimeSpan each = (await GetProcessorTimeAsync() - before) / passage.Count;
        return
        [
            new Figure($"{state}, {rate} a second: median latency, ms", passage.LatencyMilliseconds, "N2"),
            new Figure($"{state}, {rate} a second: CPU time of a message, ms", each.TotalMilliseconds, "N2"),
        ];
    }

    private async Task<Figure[]> MeasurePeakAsync(string state)
    {
        TimeSpan before = await GetProcessorTimeAsync();
        TimeSpan elapsed = TimeSpan.Zero;
        long count = 0;
        while (elapsed < time)
        {
            Passage passage = await party.CarryAsync(new Series(Bytes, Burst, time));
            elapsed += passage.Time;
            count += passage.Count;
        }

        TimeSpan used = await GetProcessorTimeAsync() - before;
        return
        [
            new Figure($"{state}, peak: messages a second", count / elapsed.TotalSeconds, "N0"),
            new Figure($"{state}, peak: CPU time of a message, µs", used.TotalMicroseconds / count, "N1"),
        ];
    }

    private async Task<TimeSpan> GetProcessorTimeAsync() =>
        (await party.GetUsageAsync()).Processor + (server?.ProcessorTime ?? TimeSpan.Zero);
}
