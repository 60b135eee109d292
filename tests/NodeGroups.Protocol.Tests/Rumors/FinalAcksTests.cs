using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Node 0 is about to leave, and waits until three other members have confirmed its rumors.</summary>
public sealed class FinalAcksTests
{
    private const long Token = 99;
    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(3));

    private GossipProbe _probe = null!;

    private bool MayLeave => _probe.Names.Exists(static name => name.Token == Token);

    [SetUp]
    public void Start()
    {
        _probe = new GossipProbe(0, runBytes: 4096);
        _probe.SetView(s_broadcast, 0, 1, 2, 3);
        Confirm(0, 1, 2, 3);
    }

    [Test]
    public void Node_that_has_published_nothing_should_not_wait()
    {
        _probe.Engine.AwaitAcks(new AwaitAcks(Token, "g"), GossipProbe.At(0));

        Assert.That(MayLeave, Is.True);
    }

    [Test]
    public void Node_should_wait_until_the_last_member_has_confirmed()
    {
        PublishAndAwaitReceipts();
        _probe.Engine.Outbox.Flush();
        Assert.That(_probe.SentOf<ReceiptRequest>().Select(static request => request.Last), Has.Exactly(3).EqualTo(1));

        Confirm(1, 1, 2);
        Assert.That(MayLeave, Is.False);

        Confirm(1, 3);
        Assert.That(MayLeave, Is.True);
    }

    [Test]
    public void Node_should_not_wait_for_a_member_that_has_gone()
    {
        PublishAndAwaitReceipts();
        Confirm(1, 1, 2);

        _probe.SetView(s_broadcast, 0, 1, 2);

        Assert.That(MayLeave, Is.True);
    }

    [Test]
    public void Member_without_a_receipt_should_be_awaited_for_four_seconds([Values] bool isSending)
    {
        PublishAndAwaitReceipts();
        Confirm(1, 1, 2);

        double seconds = 0;
        for (; !MayLeave && seconds < 10; seconds += 0.005)
        {
            _probe.Engine.Advance(GossipProbe.At(seconds));
            if (isSending)
            {
                _probe.Receive(3, new WatermarksRequest("g"), seconds);
            }
        }

        Assert.That(seconds, Is.InRange(4, 4.1));
    }

    private void PublishAndAwaitReceipts()
    {
        _probe.Publish();
        _probe.Engine.AwaitAcks(new AwaitAcks(Token, "g"), GossipProbe.At(0));
    }

    private void Confirm(ulong last, params int[] members) =>
        Array.ForEach(members, member => _probe.Receive(member, new Receipt("g", last)));
}
