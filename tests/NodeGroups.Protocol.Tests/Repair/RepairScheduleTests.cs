using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

public sealed class RepairScheduleTests
{
    private static readonly GossipSettings Settings = new();
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(20);

    [Test]
    public void Rounds_should_stay_quick_while_peers_are_silent_and_reach_the_idle_pace_all_the_same()
    {
        List<double> answered = Play(opensExchange: true);
        List<double> silent = Play(opensExchange: false);
        List<double> old = Play(opensExchange: false, isOld: true);
        Assert.That(answered.Count(time => time < 0.37), Is.InRange(9, 10), "5, 10... 40, 120 ms");
        Assert.That(silent.Count(time => time < 0.37), Is.InRange(14, 19), "5, 10... 40, 46, 54... ms");
        Assert.That(answered, Has.Count.InRange(10, 12));
        Assert.That(silent, Has.Count.InRange(22, 30));
        Assert.That(old, Has.Count.InRange(10, 12), "nobody compares any more what all the others have");
    }

    [TestCase(10, 0, 0.1)]
    [TestCase(5_000, 1, 1)]
    public void Rounds_should_pause_while_many_rumors_are_missing(int count, double least, double most)
    {
        GossipDelays delays = new(Settings, new LatencyEstimate());
        MissingRumors missing = new(Settings, delays);
        RepairSchedule schedule = new(Settings, delays, missing, new DeterministicRandom(1));
        for (ulong sequence = 1; sequence <= (ulong)count; sequence++)
        {
            missing.Add(GossipProbe.IdOf(1), sequence, GossipProbe.IdOf(2), GossipProbe.At(0));
        }

        schedule.Complete(GossipProbe.At(0), hasPeers: true, isRetaining: true);
        schedule.OnDifference(GossipProbe.At(0));

        Assert.That((schedule.Next - GossipProbe.At(0)).TotalSeconds, Is.InRange(least, most));
    }

    [Test]
    public void A_departure_should_bring_the_next_round_forward_unless_the_pace_is_idle()
    {
        RepairSchedule schedule = Create();
        schedule.OnDeparture(default);
        Assert.That(schedule.Next.IsNever, "nothing retained, nothing to compare");
        schedule.OnRumor(9, 100, default);
        MonotonicTime now = default;
        for (int round = 0; round < 10; round++)
        {
            now = schedule.Next;
            schedule.Complete(now, hasPeers: true, isRetaining: true);
            schedule.OnDigest();
        }

        MonotonicTime departed = now + Settings.RepairInterval;
        Assert.That(schedule.Next, Is.GreaterThan(departed + Settings.RepairInterval));
        schedule.OnDeparture(departed);
        Assert.That(schedule.Next, Is.LessThanOrEqualTo(departed + (0.55 * Latency)));
        while (schedule.Next - now < 0.9 * Settings.IdleRepairInterval)
        {
            now = schedule.Next;
            schedule.Complete(now, hasPeers: true, isRetaining: true);
        }

        now = schedule.Next;
        schedule.Complete(now, hasPeers: true, isRetaining: true);
        MonotonicTime idle = schedule.Next;
        schedule.OnDeparture(now + Settings.RepairInterval);
        Assert.That(schedule.Next, Is.EqualTo(idle));
    }

    [Test]
    public void The_first_round_should_wait_until_the_rumor_should_be_everywhere()
    {
        RepairSchedule early = Create();
        early.OnRumor(2, 1024, default);
        Assert.That(early.Next - default(MonotonicTime), Is.EqualTo(3.25 * Latency).Within(0.05 * Latency), "5 hops");
        early.OnDifference(default);
        Assert.That(early.Next - default(MonotonicTime), Is.EqualTo(3.25 * Latency).Within(0.05 * Latency), "kept");
    }

    private static RepairSchedule Create()
    {
        LatencyEstimate latency = new(2 * Latency, TimeSpan.Zero);
        GossipDelays delays = new(Settings, latency);
        return new RepairSchedule(Settings, delays, new MissingRumors(Settings, delays), new DeterministicRandom(1));
    }

    /// <summary>Gives the times of the rounds after one rumor, in seconds, before the idle pace is reached.</summary>
    private static List<double> Play(bool opensExchange, bool isOld = false)
    {
        RepairSchedule schedule = Create();
        schedule.OnRumor(9, 100, default, isOld);
        List<double> times = [];
        MonotonicTime now = default;
        while (schedule.Next - now < 0.9 * Settings.IdleRepairInterval)
        {
            now = schedule.Next;
            times.Add(now.Ticks / (double)TimeSpan.TicksPerSecond);
            schedule.Complete(now, hasPeers: true, isRetaining: true);
            if (opensExchange)
            {
                schedule.OnDigest();
            }
        }

        return times;
    }
}
