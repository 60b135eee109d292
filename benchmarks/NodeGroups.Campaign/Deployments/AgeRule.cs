using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The rule that a cluster's traffic and memory do not grow with its age. Short jobs make it age.</summary>
internal sealed class AgeRule(Shop shop, Fleet fleet)
{
    private const int JobsInPeriod = 150;
    private const double TrafficTolerance = 1.15;

    /// <summary>What the transcript and the rules themselves keep of a job.</summary>
    private const int BytesOfObserver = 1500;

    /// <summary>With this pause, a period is longer than the time for which nodes remember a publisher.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(4.5);

    private readonly TestCluster _cluster = shop.Referee.Cluster;

    private long BytesSent => fleet.Instances.Sum(static host => host.BytesSent);

    public async Task CheckAsync()
    {
        _cluster.Log("== ageing");

        // The tables of former members and publishers first have to reach their limits.
        await RunPeriodAsync();
        await RunPeriodAsync();
        (long youngTraffic, long youngMemory) = await RunPeriodAsync();
        (long oldTraffic, long oldMemory) = await RunPeriodAsync();
        long growth = (oldMemory - youngMemory) / JobsInPeriod;
        if (oldTraffic > youngTraffic * TrafficTolerance)
        {
            shop.Referee.Report($"The traffic for a short job has grown from {youngTraffic} to {oldTraffic} bytes.");
        }
        else if (growth > BytesOfObserver)
        {
            shop.Referee.Report($"Memory has grown by {growth} bytes for each short job.");
        }
    }

    private async Task<(long TrafficOfJob, long Memory)> RunPeriodAsync()
    {
        long before = BytesSent;
        for (int i = 0; i < JobsInPeriod; i++)
        {
            await fleet.RunShortJobAsync(NumberedBytes.Smallest);
            await _cluster.DelayAsync(s_pause);
        }

        return ((BytesSent - before) / JobsInPeriod, GC.GetTotalMemory(forceFullCollection: true));
    }
}
