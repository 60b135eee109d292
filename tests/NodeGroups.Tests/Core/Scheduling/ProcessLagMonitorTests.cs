using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ProcessLagMonitorTests
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(250);

    private readonly FakeTimeProvider _clock = new();
    private readonly Queue<IThreadPoolWorkItem> _pool = [];
    private readonly ProcessLagMonitor _promptness;

    public ProcessLagMonitorTests() => _promptness = new PlatformWithClock(_clock) { Pool = _pool.Enqueue }.LagMonitor;

    [Test]
    public void Ordinary_waits_should_not_count()
    {
        Run(ticks: 40, timerDelay: 39, poolDelay: 39);

        Assert.That(_promptness.Lag, Is.EqualTo(default(ProcessLag)));
    }

    [Test]
    public void Marker_should_count_while_it_still_waits()
    {
        for (int i = 0; i < 4; i++)
        {
            _promptness.Check(TimeSpan.Zero);
            _clock.Advance(s_tick);
        }

        Assert.That(_promptness.Lag.Delay, Is.EqualTo(4 * s_tick));
        Assert.That(_pool, Has.Count.EqualTo(1));
    }

    [Test]
    public void Frequent_checks_should_queue_few_markers()
    {
        _promptness.Check(TimeSpan.Zero);
        _pool.Dequeue().Execute();
        _clock.Advance(TimeSpan.FromMilliseconds(100));

        _promptness.Check(TimeSpan.Zero);

        Assert.That(_pool, Is.Empty);
    }

    [Test]
    public void Single_pause_should_count_for_three_seconds_and_not_make_the_process_slow()
    {
        Run(ticks: 1, timerDelay: 10_000);
        Run(ticks: 11);
        Assert.That(_promptness.Lag, Is.EqualTo(new ProcessLag(TimeSpan.FromSeconds(10), TimeSpan.Zero, 11 * s_tick)));
        Assert.That(_promptness.Lag.Explains(TimeSpan.FromSeconds(12)), Is.True);
        Assert.That(_promptness.Lag.Explains(TimeSpan.FromSeconds(3)), Is.False, "That silence began at its end.");

        Run(ticks: 1);
        Assert.That(_promptness.Lag, Is.EqualTo(default(ProcessLag)));
    }

    [Test]
    public void Delay_should_count_until_it_is_measured_again()
    {
        Run(ticks: 1, timerDelay: 500);

        _clock.Advance(TimeSpan.FromMinutes(1));

        Assert.That(_promptness.Lag.IsLate, Is.True);
    }

    /// <summary>The pool's delay falls slowly while it adds threads, so the longest delay expires before the
    /// others.</summary>
    [TestCase(0)]
    [TestCase(50)]
    [TestCase(250)]
    public void Long_delay_should_count_for_three_seconds_although_a_longer_one_has_expired(int timerDelay)
    {
        Run(ticks: 1, poolDelay: 3000);
        Run(ticks: 1, poolDelay: 2700);

        Run(ticks: 1, timerDelay);
        Assert.That(_promptness.Lag.Delay, Is.EqualTo(TimeSpan.FromMilliseconds(2700)));
        Assert.That(_promptness.Lag.Explains(TimeSpan.FromSeconds(6)), Is.True);

        Run(ticks: 12);
        Assert.That(_promptness.Lag, Is.EqualTo(default(ProcessLag)));
    }

    [Test]
    public void Short_delay_should_expire_with_a_longer_one()
    {
        Run(ticks: 1, timerDelay: 150);
        Run(ticks: 10);
        Run(ticks: 1, timerDelay: 100);

        Run(ticks: 1);

        Assert.That(_promptness.Lag, Is.EqualTo(default(ProcessLag)));
    }

    [Test]
    public void Many_falling_delays_should_all_be_covered()
    {
        for (int delay = 1000; delay > 950; delay--)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(20));
            _promptness.Check(TimeSpan.FromMilliseconds(delay));
        }

        _pool.Dequeue().Execute();
        Run(ticks: 11);
        Assert.That(_promptness.Lag.Delay, Is.GreaterThanOrEqualTo(TimeSpan.FromMilliseconds(951)));

        Run(ticks: 1);
        Assert.That(_promptness.Lag, Is.EqualTo(default(ProcessLag)));
    }

    [TestCase(50, 0)]
    [TestCase(0, 50)]
    public void Process_should_be_slow_while_delays_recur(int timerDelay, int poolDelay)
    {
        Run(ticks: 8, timerDelay, poolDelay);
        Assert.That(_promptness.Lag.IsSlow, Is.False, "A busy moment is no sickness.");

        Run(ticks: 4, timerDelay, poolDelay);
        Assert.That(_promptness.Lag.IsSlow, Is.True);

        Run(ticks: 12);
        Assert.That(_promptness.Lag.IsSlow, Is.False);
    }

    [Test]
    public void Short_delays_should_explain_a_silence_of_seconds_only_if_they_recur()
    {
        Run(ticks: 1, poolDelay: 300);
        Assert.That(_promptness.Lag.Explains(TimeSpan.FromSeconds(2)), Is.False);

        Run(ticks: 1, poolDelay: 300);
        Assert.That(_promptness.Lag.Explains(TimeSpan.FromSeconds(2)), Is.True);

        Run(ticks: 100, poolDelay: 300);
        Assert.That(_promptness.Lag.Explains(TimeSpan.FromSeconds(5)), Is.False);
    }

    private void Run(int ticks, int timerDelay = 0, int poolDelay = 0)
    {
        for (int i = 0; i < ticks; i++)
        {
            _clock.Advance(s_tick + TimeSpan.FromMilliseconds(timerDelay));
            _promptness.Check(TimeSpan.FromMilliseconds(timerDelay));
            _clock.Advance(TimeSpan.FromMilliseconds(poolDelay));
            _pool.Dequeue().Execute();
        }
    }
}
