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

        Array.ForEach(milliseconds, time => budget.OnConfirmedByHalf(Copies, TimeSpan.FromMilliseconds(time), default));

        Assert.That(AllowsStream(budget, perSecond: 250), Is.EqualTo(isAllowed));
    }

    [TestCase(2.6, 2, true)]
    [TestCase(7.8, 2, false)]
    [TestCase(16, 16, false)]
    public void Round_trip_should_not_count_as_upload(double milliseconds, double roundTrip, bool isAllowed)
    {
        BroadcastBudget budget = new();

        budget.OnConfirmedByHalf(Copies, TimeSpan.FromMilliseconds(milliseconds), TimeSpan.FromMilliseconds(roundTrip));

        Assert.That(AllowsStream(budget, perSecond: 250), Is.EqualTo(isAllowed));
    }

    private static bool AllowsStream(BroadcastBudget budget, int perSecond) => Enumerable.Range(0, perSecond)
        .All(
            message => budget.TrySpend(Copies, MonotonicTime.Zero + TimeSpan.FromSeconds((double)message / perSecond)));
}
