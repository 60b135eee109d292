using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class DiscoveryWaitTests
{
    private readonly TimeSpan _duration = TimeSpan.FromSeconds(2);

    [Test]
    public void Only_the_first_ping_should_prolong_the_phase()
    {
        DiscoveryWait phase = new(_duration);
        phase.Start(At(0));
        Assert.That(phase.Deadline, Is.EqualTo(At(2)));

        phase.OnPing(LoneMachine.Id(2), At(1));
        phase.OnPing(LoneMachine.Id(2), At(2));
        phase.OnPing(LoneMachine.Id(3), At(2));

        Assert.That(phase.Deadline, Is.EqualTo(At(3)));
        Assert.That(phase.IsRunning(LoneMachine.Id(3)), Is.True);
    }

    [Test]
    public void Ping_after_the_end_should_not_start_the_phase_again()
    {
        DiscoveryWait phase = new(_duration);
        phase.Start(At(0));
        phase.OnPing(LoneMachine.Id(2), At(1));
        phase.End();

        phase.OnPing(LoneMachine.Id(2), At(2));

        Assert.That(phase.IsActive, Is.False);
        Assert.That(phase.IsRunning(LoneMachine.Id(2)), Is.False);
    }

    private static MonotonicTime At(int seconds) => MonotonicTime.Zero + TimeSpan.FromSeconds(seconds);
}
