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

    [Test]
    public void Timer_should_request_its_batch_again_if_that_has_failed()
    {
        int requests = 0;
        using LoopTimer timer = new(NodeTime.Of(_time), () => At(0), () =>
        {
            if (++requests == 1)
            {
                throw NoMemory.Create();
            }
        });

        timer.Arm(At(10));
        Advance(10);
        Advance(100);

        Assert.That(requests, Is.EqualTo(2));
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
