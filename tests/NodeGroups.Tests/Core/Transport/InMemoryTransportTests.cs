using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

[TestFixture]
public sealed class InMemoryTransportTests : TransportContractTests
{
    protected override ITransportFactory CreateFactory() => new InMemoryNetwork();

    [Test]
    public async Task Link_should_not_be_made_to_a_node_that_has_just_ended()
    {
        InMemoryNetwork network = new();
        await using TestNode a = await TestNode.OpenAsync(network, 1);
        TestNode b = await TestNode.OpenAsync(network, 2);
        InMemoryTransport from = (InMemoryTransport)a.Transport;
        InMemoryTransport found = network.Find(b.Address)!;
        await b.DisposeAsync();
        Assert.That(from.Connect(found), Is.Null);
        Assert.That(found.Connect(from), Is.Null);
        await a.SendAsync(b, TestNode.Frame(1));
        Assert.That((await a.NextAsync()).Signal, Is.EqualTo(PeerSignal.Refused), "and nothing before it");
    }
    [Test]
    public async Task Half_a_connection_with_a_node_that_has_ended_should_swallow_no_frame()
    {
        InMemoryNetwork network = new();
        await using TestNode a = await TestNode.OpenAsync(network, 1);
        TestNode b = await TestNode.OpenAsync(network, 2);
        Assert.That(((InMemoryTransport)a.Transport).Connect(network.Find(b.Address)!), Is.Not.Null);
        await b.DisposeAsync();
        await a.SendAsync(b, TestNode.Frame(1));
        await a.NextSignalAsync(PeerSignal.Refused);
        Assert.That(a.Counters.DroppedFor(TransportDropReason.Unreachable), Is.EqualTo(1));
    }
}
