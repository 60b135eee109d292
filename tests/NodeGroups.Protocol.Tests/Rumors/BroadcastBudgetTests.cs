using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

internal sealed class BroadcastBudgetTests
{
    private const int Copies = 72_000;

    [TestCase(50, true)]
    [TestCase(60, false)]
    public void Unknown_link_should_carry_a_third_of_100_Mbit(int perSecond, bool isAllowed) =>
        Assert.That(AllowsStream(new BroadcastBudget(), perSecond), Is.EqualTo(isAllowed));

    [TestCase(true, 1.0)]
    [TestCase(true, 0.8, 10.0)]
    [TestCase(false, 0.8, 10.0, 10.0, 10.0)]
    [TestCase(false, 0.8, 20.0)]
    [TestCase(false, 6.0)]
    [TestCase(false, 0.0)]
    public void Fast_stream_should_need_fast_receipts(bool isAllowed, params double[] milliseconds)
    {
        BroadcastBudget budget = new();

        Array.ForEach(milliseconds, time => Confirm(budget, time, roundTrip: 0));

        Assert.That(AllowsStream(budget, perSecond: 250), Is.EqualTo(isAllowed));
    }

    [TestCase(2.6, 2, true)]
    [TestCase(7.8, 2, false)]
    [TestCase(16, 16, false)]
    public void Round_trip_should_not_count_as_upload(double milliseconds, double roundTrip, bool isAllowed)
    {
        BroadcastBudget budget = new();

        Confirm(budget, milliseconds, roundTrip);

        Assert.That(AllowsStream(budget, perSecond: 250), Is.EqualTo(isAllowed));
    }

    [Test]
    public void Stream_beyond_the_budget_should_probe_with_a_few_broadcasts_every_five_seconds()
    {
        BroadcastBudget budget = new();
        Confirm(budget, milliseconds: 30, roundTrip: 0);

        IEnumerable<(int Second, int Broadcasts)> probes = Enumerable.Range(0, 12 * 250)
            .Select(static message => message / 250.0)
            .Where(at => budget.TrySpend(Copies, GossipProbe.At(at)) && budget.IsProbing(GossipProbe.At(at)))
            .CountBy(static at => (int)at)
            .Select(static pair => (pair.Key, pair.Value));

        Assert.That(probes.ToArray(), Is.EqualTo([(5, 6), (10, 6)]));
    }

    private static void Confirm(BroadcastBudget budget, double milliseconds, double roundTrip) =>
        budget.OnAckedByHalf(
            Copies, TimeSpan.FromMilliseconds(milliseconds), TimeSpan.FromMilliseconds(roundTrip), MonotonicTime.Zero);

    private static bool AllowsStream(BroadcastBudget budget, int perSecond) => Enumerable.Range(0, perSecond)
        .All(
            message => budget.TrySpend(Copies, MonotonicTime.Zero + TimeSpan.FromSeconds((double)message / perSecond)));
}
