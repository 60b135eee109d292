using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class UpdateThrottleTests
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(20);

    [Test]
    public void One_change_should_never_be_delayed()
    {
        UpdateThrottle pace = new(s_interval);
        MonotonicTime now = MonotonicTime.Zero + TimeSpan.FromSeconds(1);
        for (int i = 0; i < UpdateThrottle.Burst; i++)
        {
            pace.OnSent(now, localHealth: 0);
            Assert.That(pace.Next - now, Is.EqualTo(s_interval));
            now = pace.Next;
        }
    }

    [Test]
    public void Updates_should_be_sent_less_often_while_changes_continue_and_recover_afterwards()
    {
        UpdateThrottle pace = new(s_interval);
        MonotonicTime now = MonotonicTime.Zero;
        for (int i = 0; i < 100; i++)
        {
            pace.OnSent(now, localHealth: 0);
            now = pace.Next;
        }

        pace.OnSent(now, localHealth: 0);
        Assert.That(pace.Next - now, Is.EqualTo(UpdateThrottle.SustainedIntervals * s_interval));
        now = pace.Next + (UpdateThrottle.Burst * UpdateThrottle.SustainedIntervals * s_interval);
        pace.OnSent(now, localHealth: 0);
        Assert.That(pace.Next - now, Is.EqualTo(s_interval));
    }

    [Test]
    public void Node_in_trouble_should_pause_longer()
    {
        UpdateThrottle pace = new(s_interval);
        pace.OnSent(MonotonicTime.Zero, localHealth: 3);
        Assert.That(pace.Next - MonotonicTime.Zero, Is.EqualTo(4 * s_interval));
    }
}
