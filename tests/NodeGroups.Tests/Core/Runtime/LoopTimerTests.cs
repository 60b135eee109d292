using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LoopTimerTests
{
    private readonly FakeTimeProvider _time = new();
    private int _batches;

    [Test]
    public void LoopTimer_should_follow_a_deadline_once_to_a_later_time()
    {
        using LoopTimer timer = Create();
        timer.Arm(At(500));
        timer.Arm(At(1000));
        Advance(999);
        Assert.That(_batches, Is.Zero, "the probe was answered");
        Advance(1);
        Assert.That(_batches, Is.EqualTo(1));

        timer.OnBatch();
        timer.Arm(At(1500));
        timer.Arm(At(2000));
        timer.Arm(At(3000));
        Advance(1000);
        Assert.That(_batches, Is.EqualTo(2), "one early batch replaces further changes");
    }

    [Test]
    public void LoopTimer_should_never_be_later_than_the_deadline()
    {
        using LoopTimer timer = Create();
        timer.Arm(At(500));
        timer.Arm(At(2000));
        timer.Arm(At(100));
        Advance(100);
        Assert.That(_batches, Is.EqualTo(1));

        timer.OnBatch();
        timer.Arm(At(1000));
        timer.Arm(At(1050));
        Advance(900);
        Assert.That(_batches, Is.EqualTo(2), "a little early costs less than a change");
    }

    private static MonotonicTime At(int milliseconds) =>
        MonotonicTime.FromOrigin(TimeSpan.FromMilliseconds(milliseconds));

    private LoopTimer Create()
    {
        long origin = _time.GetTimestamp();
        return new LoopTimer(
            _time, () => MonotonicTime.FromOrigin(_time.GetElapsedTime(origin)), () => _batches++);
    }

    private void Advance(int milliseconds) => _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
}
