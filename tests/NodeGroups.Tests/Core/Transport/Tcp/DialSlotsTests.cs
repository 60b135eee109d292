using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class DialSlotsTests
{
    private TestNode _node = null!;

    [OneTimeSetUp]
    public async Task OpenAsync() => _node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1);

    [OneTimeTearDown]
    public async Task CloseAsync() => await _node.DisposeAsync();

    [Test]
    public void Slots_should_be_bounded_and_given_first_come_first_served()
    {
        DialSlots slots = new(2);
        Assert.That(slots.TryStart(Peer("a"), DialKind.Background), Is.True);
        Assert.That(slots.TryStart(Peer("b"), DialKind.Background), Is.True);
        Assert.That(slots.TryStart(Peer("c"), DialKind.Background), Is.False);
        Assert.That(slots.TryStart(Peer("d"), DialKind.Background), Is.False);
        Assert.That(slots.Next(out _), Is.Null, "no slot is free");
        slots.Release(DialKind.Background);
        Assert.That(slots.Next(out _)?.Address.Host, Is.EqualTo("c"));
        Assert.That(slots.Next(out _), Is.Null);
        slots.Release(DialKind.Background);
        slots.Release(DialKind.Background);
        Assert.That(slots.Next(out _)?.Address.Host, Is.EqualTo("d"));
        Assert.That(slots.Next(out _), Is.Null, "none waits");
    }

    [Test]
    public void Failed_addresses_should_leave_half_of_the_slots_to_others()
    {
        DialSlots slots = new(4);
        Assert.That(slots.TryStart(Peer("dead1"), DialKind.Retried), Is.True);
        Assert.That(slots.TryStart(Peer("dead2"), DialKind.Retried), Is.True);
        Assert.That(slots.TryStart(Peer("dead3"), DialKind.Retried), Is.False);
        Assert.That(slots.TryStart(Peer("new1"), DialKind.Background), Is.True);
        Assert.That(slots.TryStart(Peer("new2"), DialKind.Background), Is.True);
        Assert.That(slots.TryStart(Peer("new3"), DialKind.Background), Is.False);
        slots.Release(DialKind.Retried);
        Assert.That(
            slots.Next(out DialKind kind)?.Address.Host, Is.EqualTo("new3"), "those that did not fail go first");
        Assert.That(kind, Is.EqualTo(DialKind.Background));
        slots.Release(DialKind.Background);
        Assert.That(slots.Next(out kind)?.Address.Host, Is.EqualTo("dead3"));
        Assert.That(kind, Is.EqualTo(DialKind.Retried));
    }

    [Test]
    public void A_single_slot_should_serve_failed_addresses_too()
    {
        DialSlots slots = new(1);
        Assert.That(slots.TryStart(Peer("dead"), DialKind.Retried), Is.True);
    }

    [Test]
    public void Requested_dials_and_others_should_not_delay_each_other()
    {
        DialSlots slots = new(1);
        Assert.That(slots.TryStart(Peer("gossip1"), DialKind.Background), Is.True);
        Assert.That(slots.TryStart(Peer("gossip2"), DialKind.Background), Is.False);
        Assert.That(
            slots.TryStart(Peer("call1"), DialKind.Application), Is.True, "the application has slots of its own");
        Assert.That(slots.TryStart(Peer("call2"), DialKind.Application), Is.False, "but not without bound");
        slots.Release(DialKind.Background);
        Assert.That(
            slots.Next(out _)?.Address.Host, Is.EqualTo("gossip2"), "a flood of calls does not starve membership");
    }

    [Test]
    public void A_background_dial_should_become_wanted_when_the_application_needs_it()
    {
        DialSlots slots = new(1);
        slots.TryStart(Peer("gossip1"), DialKind.Background);
        slots.TryStart(Peer("gossip2"), DialKind.Background);
        slots.TryStart(Peer("gossip3"), DialKind.Background);
        Assert.That(slots.TryStart(Peer("gossip3"), DialKind.Application), Is.True);
        Assert.That(slots.TryStart(Peer("gossip2"), DialKind.Application), Is.False);
        slots.Release(DialKind.Application);
        Assert.That(slots.Next(out DialKind kind)?.Address.Host, Is.EqualTo("gossip2"));
        Assert.That(kind, Is.EqualTo(DialKind.Application));
    }

    private TcpPeer Peer(string host) => new((TcpTransport)_node.Transport, new NodeAddress(host, 1));
}
