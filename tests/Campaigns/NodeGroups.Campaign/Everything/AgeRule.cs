using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The rule that a cluster's traffic and memory do not grow with its age. Short jobs make it age.</summary>
internal sealed class AgeRule(Shop shop)
{
    /// <summary>Among more instances, their steady traffic would hide the growth.</summary>
    public const int Instances = 3;

    private const int JobsInPeriod = 150;
    private const int PeriodsOfTrend = 8;
    private const int JobsBetweenSamples = 19;
    private const double TrafficTolerance = 1.08;

    /// <summary>The bytes that an instance may keep of a job. The rules keep its last number, and so does the node
    /// for 1,024 former publishers.</summary>
    private const int MemoryTolerance = 500;
    private const int BytesOfEmptyLine = 64;

    /// <summary>With this pause, a period is longer than the time for which nodes remember a publisher.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(4.5);

    private readonly TestCluster _cluster = shop.Referee.Cluster;

    private long BytesSent => shop.Fleet.Instances.Sum(static host => host.BytesSent);

    /// <summary>Returns whether a seed checks this rule, which takes long.</summary>
    public static bool AppliesTo(int seed) => seed % 100 == 10;

    /// <summary>Shortens the day for which a node remembers former members, so that a run outlasts it.</summary>
    public static void Prepare(NodeOptions options) =>
        options.Membership = options.Membership with { TombstoneRetention = JobsInPeriod * s_pause };

    public async Task CheckAsync()
    {
        _cluster.Log("== ageing");

        // The tables of former members and publishers first have to reach their limits.
        await RunPeriodAsync();
        (long youngTraffic, long youngMemory) = await RunPeriodAsync();
        (_, long middleMemory) = await RunPeriodAsync();
        (long oldTraffic, long oldMemory) = await RunPeriodAsync();

        // A leak shows in each period. The pools and tables of the process grow in single steps.
        long growth = Math.Min(middleMemory - youngMemory, oldMemory - middleMemory)
            / JobsInPeriod / shop.Fleet.Instances.Count;
        if (oldTraffic > youngTraffic * TrafficTolerance)
        {
            shop.Referee.Report($"The traffic for a short job has grown from {youngTraffic} to {oldTraffic} bytes.");
        }
        else if (growth > MemoryTolerance)
        {
            await CheckLongTrendAsync(oldMemory);
        }
    }

    /// <summary>Tells a leak from steps that have fallen into two periods in a row: only the leak continues.</summary>
    private async Task CheckLongTrendAsync(long before)
    {
        long memory = before;
        for (int i = 0; i < PeriodsOfTrend; i++)
        {
            (_, memory) = await RunPeriodAsync();
        }

        long growth = (memory - before) / (PeriodsOfTrend * JobsInPeriod) / shop.Fleet.Instances.Count;
        if (growth > MemoryTolerance)
        {
            shop.Referee.Report($"Memory has grown by {growth} bytes for each short job and instance.");
        }
    }

    private async Task<(long TrafficOfJob, long Memory)> RunPeriodAsync()
    {
        long before = BytesSent;
        long memory = long.MaxValue;
        for (int i = 0; i < JobsInPeriod; i++)
        {
            await shop.Fleet.RunShortJobAsync(NumberedBytes.Smallest);
            await _cluster.DelayAsync(s_pause);
            if (i % JobsBetweenSamples == 0)
            {
                // Buffers come and go, so only the least shows what stays.
                memory = Math.Min(memory, MeasureMemory());
            }
        }

        return ((BytesSent - before) / JobsInPeriod, memory);
    }

    private long MeasureMemory()
    {
        long transcript = _cluster.Transcript.Sum(static line => BytesOfEmptyLine + (sizeof(char) * line.Length));
        return GC.GetTotalMemory(forceFullCollection: true) - transcript;
    }
}
