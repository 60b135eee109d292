using NodeGroups.Gossip;

namespace NodeGroups.Tests.Gossip;

internal sealed class UsualRouteProbeTests
{
    /// <summary>The bytes per second of the usual route, for which a probe has three rumors.</summary>
    private const double UsualRate = 100_000;
    private const double RumorBytes = 1_000;

    private readonly TimeSpan _laneTime = TimeSpan.FromMilliseconds(4);

    [Test]
    public void Probes_should_be_short_and_become_rare()
    {
        UsualRouteProbe probe = new(GossipProbe.At(0));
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
        Assert.That(rumorsInProbes, Is.EqualTo(3 * seconds.Count));
    }

    [Test]
    public void Publisher_that_keeps_waiting_should_never_probe()
    {
        UsualRouteProbe probe = new(GossipProbe.At(0));

        for (int second = 4; second < 60; second += 4)
        {
            probe.OnPublished(RumorBytes, second * RumorBytes, UsualRate, GossipProbe.At(second));
            Assert.That(probe.IsSending, Is.False);
            probe.Postpone(GossipProbe.At(second));
        }
    }

    [TestCase(5, 4, ExpectedResult = true)]
    [TestCase(5, 5, ExpectedResult = false)]
    [TestCase(6, 1, ExpectedResult = false)] // This step has taken the lanes again.
    public bool Route_should_have_room_if_the_probe_is_as_fast_as_the_lanes(int lastRumor, int milliseconds)
    {
        UsualRouteProbe probe = new(GossipProbe.At(0));
        probe.OnStepPassed(RumorBytes, _laneTime);
        for (int rumor = 2; rumor <= 5; rumor++)
        {
            probe.OnPublished(RumorBytes, rumor * RumorBytes, UsualRate, GossipProbe.At(5));
        }

        return probe.OnStepPassed(lastRumor * RumorBytes, TimeSpan.FromMilliseconds(milliseconds));
    }
}
