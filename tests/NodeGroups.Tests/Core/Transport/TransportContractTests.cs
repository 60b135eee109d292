using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The contract of the library's transports, which can also be inspected.</summary>
public abstract class TransportContractTests : PublicContractTests
{
    [Test]
    public async Task Transport_should_answer_over_the_same_connection()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        await a.SendAsync(b, TestNode.Frame(1));
        await b.NextFrameAsync();
        await b.SendAsync(a, TestNode.Frame(2));
        Assert.That(TestNode.Number(await a.NextFrameAsync()), Is.EqualTo(2));
        Assert.That(((IInspectableTransport)b.Transport).Counters.ConnectionsDialled, Is.Zero);
    }

    [Test]
    public async Task Transport_should_return_the_connected_peers()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        await a.SendAsync(b, TestNode.Frame(1));
        await b.NextFrameAsync();
        IInspectableTransport transport = (IInspectableTransport)b.Transport;
        Assert.That(transport.IsConnected(a.Address), Is.True);
        Assert.That(transport.IsConnected(NodeAddress.Loopback(1)), Is.False);
    }

    [Test]
    public async Task Transport_should_signal_when_no_node_listens()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        TestNode b = await TestNode.OpenAsync(Factory, 2);
        NodeAddress gone = b.Address;
        await b.DisposeAsync();
        await a.Transport.SendAsync(gone, TestNode.Frame(1, membership: true), a.Cancel);
        Assert.That((await a.NextSignalAsync(PeerSignal.Refused)).From, Is.EqualTo(new Peer(NodeId.None, gone)));
        await a.Transport.SendAsync(gone, TestNode.Frame(2, membership: true), a.Cancel);
        await a.NextSignalAsync(PeerSignal.Refused);
        Assert.That(((IInspectableTransport)a.Transport).Counters.FramesDropped, Is.EqualTo(2));
    }

    [Test]
    public async Task Transport_should_signal_a_reset_and_then_a_replacement_at_the_same_address()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        await a.SendAsync(b, TestNode.Frame(1));
        await b.NextFrameAsync();
        ((IInspectableTransport)b.Transport).Abort();
        Assert.That((await a.NextSignalAsync(PeerSignal.Reset)).From.Id, Is.EqualTo(b.Id));

        await using TestNode c = await TestNode.OpenAsync(Factory, 3, port: b.Address.Port);
        await a.SendAsync(c, TestNode.Frame(2));
        Assert.That((await a.NextSignalAsync(PeerSignal.Replaced)).From, Is.EqualTo(new Peer(b.Id, b.Address)));
        Assert.That((await a.NextSignalAsync(PeerSignal.Connected)).From.Id, Is.EqualTo(c.Id));
        Assert.That(TestNode.Number(await c.NextFrameAsync()), Is.EqualTo(2));
    }

    [Test]
    public async Task Transport_should_reject_a_node_of_another_cluster()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1, "red");
        await using TestNode b = await TestNode.OpenAsync(Factory, 2, "blue");
        await a.SendAsync(b, TestNode.Frame(1));
        Assert.That((await a.NextSignalAsync(PeerSignal.Rejected)).From.Address, Is.EqualTo(b.Address));
        Assert.That(
            ((IInspectableTransport)a.Transport).Counters.FailedFor(TransportFailureReason.RefusedByPeer),
            Is.EqualTo(1));
    }
}
