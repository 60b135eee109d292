using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Predicts how many repair digests a node sends because of one rumor, by running the real repair schedule.
/// </summary>
internal static class DigestEstimate
{
    private const int Samples = 16;

    /// <summary>Gets the mean number of digests until the schedule reaches its idle interval.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="live">The number of live members.</param>
    /// <param name="conditions">The state of the network.</param>
    /// <param name="settings">The timing of repair.</param>
    /// <remarks>The result is for a single rumor. Consecutive rumors share digests.</remarks>
    public static double PerNode(int members, int live, GossipConditions conditions, GossipSettings settings)
    {
        if (members <= 1)
        {
            return 0;
        }

        TimeSpan latency = conditions.Latency ?? settings.InitialLatency;
        TimeSpan deviation = conditions.LatencyBound > latency ? (conditions.LatencyBound - latency) / 2 : default;
        GossipDelays delays = new(settings, new LatencyEstimate(2 * latency, deviation));
        MissingRumors missing = new(settings, delays);
        DeterministicRandom random = new(1);
        double arrivalShare = (1 - conditions.Loss) * live / members;
        double digests = 0;
        for (int i = 0; i < Samples; i++)
        {
            RepairSchedule schedule = new(settings, delays, missing, random);
            schedule.OnRumor(hops: 0, members: 1, MonotonicTime.Zero);
            digests += CountToIdle(schedule, MonotonicTime.Zero, arrivalShare, latency, settings, random);
        }

        return digests / Samples;
    }

    /// <summary>Runs a node's schedule until it reaches the idle interval, and counts its digests.</summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="now">The current time.</param>
    /// <param name="arrivalShare">The share of peers' digests that arrive here. Each peer sends as many as this
    /// node.</param>
    /// <param name="lag">The delay between this node's digest and the arrival of a peer's digest.</param>
    /// <param name="settings">The timing of repair.</param>
    /// <param name="random">Decides which digests arrive.</param>
    public static long CountToIdle(
        RepairSchedule schedule,
        MonotonicTime now,
        double arrivalShare,
        TimeSpan lag,
        GossipSettings settings,
        DeterministicRandom random)
    {
        TimeSpan idle = settings.IdleRepairInterval * 0.9;
        Queue<MonotonicTime> inFlight = new();
        long digests = 0;
        while (schedule.Next - now < idle)
        {
            digests++;
            now = MonotonicTime.Max(now, schedule.Next);
            if (random.NextDouble() < arrivalShare)
            {
                inFlight.Enqueue(now + lag);
            }

            while (inFlight.TryPeek(out MonotonicTime arrival) && arrival <= now)
            {
                inFlight.Dequeue();
                schedule.OnDigest();
            }

            schedule.Complete(now, hasPeers: true, isRetaining: true);
        }

        return digests;
    }
}
