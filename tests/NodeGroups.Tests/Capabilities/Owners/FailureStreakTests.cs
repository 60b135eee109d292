using Microsoft.Extensions.Time.Testing;
using NodeGroups.Owners;

namespace NodeGroups.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FailureStreakTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly FailureStreak _streak;

    public FailureStreakTests() => _streak = new FailureStreak(_time);

    [TestCase(5, 1, ExpectedResult = false)]
    [TestCase(2, 20, ExpectedResult = false)]
    [TestCase(3, 5, ExpectedResult = true)]
    public bool Failures_should_be_persistent_only_if_they_are_several_and_last(int times, int seconds)
    {
        Fail(times, seconds);

        return _streak.IsPersistent;
    }

    [Test]
    public void Pauses_should_double_up_to_a_minute() =>
        Assert.That(Fail(times: 8, seconds: 1), Is.EqualTo((double[])[1, 2, 4, 8, 16, 32, 60, 60]));

    [Test]
    public void Failure_after_a_long_run_should_start_a_new_streak()
    {
        Fail(times: 3, seconds: 5);

        Fail(times: 1, seconds: 600);

        Assert.That(_streak.IsPersistent, Is.False);
    }

    [Test]
    public void Short_run_should_end_the_streak_unless_it_was_cancelled([Values] bool wasCancelled)
    {
        Fail(times: 3, seconds: 5);

        _streak.OnStarted();
        _streak.OnEnded(wasCancelled);

        Assert.That(_streak.IsPersistent, Is.EqualTo(wasCancelled));
        Assert.That(_streak.PauseLeft > TimeSpan.Zero, Is.EqualTo(wasCancelled));
    }

    /// <returns>The seconds of the pause after each run.</returns>
    private double[] Fail(int times, int seconds)
    {
        double[] pauses = new double[times];
        for (int i = 0; i < times; i++)
        {
            _streak.OnStarted();
            _time.Advance(TimeSpan.FromSeconds(seconds));
            pauses[i] = _streak.OnFailed().TotalSeconds;
        }

        return pauses;
    }
}
