using NodeGroups;
using NodeGroups.Delivery;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Invariants;

/// <summary>The invariants of order and loss are shown histories that violate them, and some that do not.</summary>
public sealed class StreamInvariantTests
{
    private static readonly NodeId Origin = new(1, 1);
    private static readonly NodeId Receiver = new(2, 2);
    private static readonly GroupName Group = new("g");

    [Test]
    public void Publisher_order_should_catch_a_late_message_of_the_same_topic()
    {
        PublisherOrder invariant = new();
        Assert.That(invariant.Observe(Delivered(5)), Is.Null);
        Assert.That(invariant.Observe(Delivered(4, "other")), Is.Null);
        Assert.That(invariant.Observe(Delivered(3) with { Receiver = Origin }), Is.Null);
        Assert.That(invariant.Observe(Delivered(2) with { Order = MessageOrder.Arrival }), Is.Null);
        Assert.That(invariant.Observe(Delivered(1)), Does.Contain("after number 5"));
    }

    [Test]
    public void Delivered_or_lost_should_catch_every_overlap()
    {
        DeliveredOrLost invariant = new();
        Assert.That(invariant.Observe(Delivered(1)), Is.Null);
        Assert.That(invariant.Observe(Lost(2, 3)), Is.Null);
        Assert.That(invariant.Observe(Delivered(5)), Is.Null);
        Assert.That(invariant.Observe(Lost(2, 3) with { Receiver = Origin }), Is.Null);
        Assert.That(invariant.Observe(Lost(4, 1)), Does.Contain("twice"));
        Assert.That(invariant.Observe(Lost(5, 2)), Does.Contain("had delivered"));
        Assert.That(invariant.Observe(Delivered(4)), Does.Contain("had reported"));
        Assert.That(invariant.Observe(Lost(9, 0)), Does.Contain("not a valid loss"));
    }

    private static RumorDelivered Delivered(ulong number, string topic = "t") => new(
        MonotonicTime.Zero, Receiver, true,
        new RumorMessage(Group, Origin, number, 1, RumorKind.Message, topic, default));

    private static LossReported Lost(ulong first, long count) =>
        new(MonotonicTime.Zero, Receiver, new RumorId(Group, Origin, first), count);
}
