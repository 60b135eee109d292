using NodeGroups.Gossip;

namespace NodeGroups.Tests.Gossip;

internal sealed class UsualRouteProbeTests
{
    /// <summary>The bytes per second of the usual route, for which a probe has two rumors.</summary>
    private const double UsualRate = 100_000;
    private const double RumorBytes = 1_000;

    [Test]
    public void Probes_should_be_short_and_become_rare()
    {
        UsualRouteProbe probe = new(GossipProbe.At(0), TimeSpan.FromSeconds(5));
        List<int> seconds = [];
        int rumorsInProbes = 0;

        for (int rumor = 1; rumor <= 240 * 10; rumor++)
        {
            rumorsInProbes += probe.IsSending ? 1 : 0;
            if (probe.OnPublished(RumorBytes, rumor * RumorBytes, UsualRate, GossipProbe.At(rumor / 10.0)))
            {
                seconds.Add(rumor / 10);
            }
        }

        Assert.That(seconds, Is.EqualTo([5, 15, 35, 75, 155, 235]));
        Assert.That(rumorsInProbes, Is.EqualTo(2 * seconds.Count));
    }

    [Test]
    public void Publisher_that_keeps_waiting_should_never_probe()
    {
        UsualRouteProbe probe = new(GossipProbe.At(0), TimeSpan.FromSeconds(5));

        for (int second = 4; second < 60; second += 4)
        {
            probe.OnPublished(RumorBytes, second * RumorBytes, UsualRate, GossipProbe.At(second));
            Assert.That(probe.IsSending, Is.False);
            probe.Postpone(GossipProbe.At(second));
        }
    }

    /// <summary>At the measured rate, the two rumors of the probe take 20 ms.</summary>
    [TestCase(10, 2, ExpectedResult = true)]
    [TestCase(10, 3, ExpectedResult = false)]
    [TestCase(50, 0, ExpectedResult = false)] // The queue may have drained during the pause.
    public bool Route_should_have_room_if_a_dense_probe_builds_no_queue(int pause, int delay)
    {
        UsualRouteProbe probe = new(GossipProbe.At(0), TimeSpan.FromSeconds(5));
        probe.OnPublished(RumorBytes, RumorBytes, UsualRate, GossipProbe.At(5));
        probe.OnPublished(RumorBytes, 2 * RumorBytes, UsualRate, GossipProbe.At(6));
        probe.OnPublished(RumorBytes, 3 * RumorBytes, UsualRate, GossipProbe.At(6 + (pause / 1000.0)));

        return probe.IsProbe(3 * RumorBytes) && probe.ShowsSpareCapacity(TimeSpan.FromMilliseconds(delay));
    }
}
