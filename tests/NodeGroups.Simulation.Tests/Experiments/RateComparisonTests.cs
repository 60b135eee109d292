using NodeGroups.Trials;

namespace SimulationTests.Experiments;

/// <summary>How the system test <c>rates</c> decides that a strategy is slower than in a release.</summary>
internal sealed class RateComparisonTests
{
    [TestCase(79, ExpectedResult = true)]
    [TestCase(81, ExpectedResult = false)]
    public bool Strategy_should_be_slower_below_four_fifths_of_the_release(double rate) =>
        Compare(8, _ => (rate, 100)).IsSlower;

    [Test]
    public void One_fast_stream_of_the_release_should_not_make_a_strategy_slower() =>
        Assert.That(Compare(8, round => (100, round == 0 ? 200 : 100)).IsSlower, Is.False);

    [Test]
    public void One_fast_stream_should_not_hide_a_slower_strategy() =>
        Assert.That(Compare(8, round => (round == 0 ? 100 : 50, 100)).IsSlower, Is.True);

    [TestCase(8, ExpectedResult = false)]
    [TestCase(40, ExpectedResult = true)]
    public bool Streams_that_vary_should_need_more_rounds_although_their_ratio_passes(int rounds) =>
        Compare(rounds, static round => (round % 2 == 0 ? 60 : 140, 100)).IsPrecise;

    [Test]
    public void Steady_slowdown_should_need_no_more_rounds_although_the_machine_varies() =>
        Assert.That(Compare(8, static round => round % 2 == 0 ? (30, 60) : (70, 140)).IsPrecise, Is.True);

    private static RateComparison Compare(int rounds, Func<int, (double Today, double Released)> measure)
    {
        RateComparison comparison = new();
        for (int round = 0; round < rounds; round++)
        {
            (double today, double released) = measure(round);
            comparison.Add(today, released);
        }

        return comparison;
    }
}
