using Cluster.Reports;

namespace NodeGroups.Scenarios.Tests;

/// <summary>The sentence below the table of the sample cluster.</summary>
internal sealed class VerdictTests
{
    [TestCase(4, 5, "sent 4 instead of 19 copies, but a message took 2.50 times as long, so sending to all is better")]
    [TestCase(4, 1, "sent 4 instead of 19 copies, and a message took 0.50 times as long, so it has beaten the broadcast")]
    [TestCase(19, 1, "no fewer copies (19 against 19), so here you can just send to all")]
    [TestCase(null, null, "Too few messages")]
    public void Verdict_should_follow_from_the_figures(int? copies, int? milliseconds, string expected) =>
        Assert.That(Verdict.Of("a tree", Spread(copies, milliseconds), Spread(19, 2)), Does.Contain(expected));

    private static SpreadReport Spread(int? copies, int? milliseconds) => new()
    {
        BusiestSendsP50 = copies,
        LastDeliveryMsP50 = milliseconds,
        Rumors = 1,
        Requested = 1,
        Expected = 20,
        Delivered = 20,
        Coverage = 1,
        OutOfOrder = 0,
        DuplicateDeliveries = 0,
        LastDeliveryMsP99 = null,
        PayloadsPerDelivery = null,
        MaxSendsPerNode = 30,
        ConnectionsOpened = 0,
        FirstMs = null,
    };
}
