using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>A worker that blocks, perhaps for good: the program's own code goes on in one after each call.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class BlockedWorkerDetectorTests
{
    private readonly FakeTimeProvider _time = new();
    private bool _isAnyWaiting;
    private int _looks;
    private int _helpers;

    [Test]
    public void WorkWatch_should_request_workers_only_while_items_wait()
    {
        _isAnyWaiting = true;
        BlockedWorkerDetector watch = new(_time, IsAnyWaiting, () => _helpers++);
        watch.OnWorkerStarted();
        Pass();
        Assert.That(watch.IsBlocked, Is.True);
        Assert.That(_helpers, Is.GreaterThan(1));

        _isAnyWaiting = false;
        Pass();
        _helpers = 0;
        _looks = 0;
        Pass();
        Assert.That((watch.IsBlocked, _helpers, _looks), Is.EqualTo((false, 0, 0)), "though the worker is still there");

        _isAnyWaiting = true;
        watch.OnWorkerStarted();
        Pass();
        Assert.That(watch.IsBlocked, Is.True, "the next worker was held up, too");
        watch.OnWorkerEnded();
        watch.OnWorkerEnded();
    }

    [Test]
    public void WorkWatch_should_flush_once_for_a_blocked_worker()
    {
        BlockedWorkerDetector watch = new(_time, IsAnyWaiting, () => _helpers++);
        watch.OnWorkerStarted();
        Assert.That(watch.IsOnUnblockedWorker, Is.True);
        Pass();
        Assert.That((watch.IsOnUnblockedWorker, _helpers), Is.EqualTo((false, 1)));
        watch.OnWorkerEnded();
    }

    /// <summary>Some ticks.</summary>
    private void Pass()
    {
        for (int i = 0; i < 10; i++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(1));
        }
    }

    private bool IsAnyWaiting()
    {
        _looks++;
        return _isAnyWaiting;
    }
}
