using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

internal sealed class MemberWindowTests
{
    /// <summary>The member has confirmed 500 MB per second, of which 100 MB would fit into the queue delay.</summary>
    [TestCase(1, 12, false)]
    [TestCase(1, 14, true)]
    [TestCase(100, 60, false)]
    public void Window_should_hold_what_is_in_transit_and_a_limited_queue(int roundTrip, int megabytes, bool isFull)
    {
        MemberWindow window = new();
        MonotonicTime now = MonotonicTime.Zero;
        TimeSpan delay = TimeSpan.FromMilliseconds(roundTrip);
        long step = roundTrip * 500_000L;
        while (now < MonotonicTime.Zero + TimeSpan.FromSeconds(3))
        {
            window.OnRequested(step, smallest: 0, now);
            now += delay;
            window.OnAcked(step, delay, now);
        }

        window.OnRequested(megabytes * 1_000_000L, smallest: 0, now);

        Assert.That(window.IsFull(smallest: 0, quiet: TimeSpan.Zero), Is.EqualTo(isFull));
    }
}
