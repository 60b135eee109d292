using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>An address that leads to another node with each connection.</summary>
internal sealed class LoadBalancerTests
{
    [Test]
    public async Task Later_frame_should_reach_the_node_that_answers_then_and_replace_no_connection()
    {
        FakeTimeProvider time = new();
        await using TestNode sender = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, time: time);
        await using TestNode first = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        await using TestNode second = await TestNode.OpenAsync(TcpTransportFactory.Instance, 3);
        using Socket balancer = RawPeer.Listen(out NodeAddress balanced);

        foreach (TestNode chosen in (TestNode[])[first, first, second, first])
        {
            await sender.Transport.SendAsync(balanced, TestNode.Frame(1), sender.Cancel);
            _ = ForwardAsync(await balancer.AcceptAsync(sender.Cancel), chosen.Address);
            Assert.That((await chosen.NextFrameAsync()).From.Id, Is.EqualTo(sender.Id));

            // This frame is queued only after the sender has recorded the alias.
            await sender.Transport.SendAsync(balanced, TestNode.Frame(2), sender.Cancel);
            await chosen.NextFrameAsync();
            time.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.That(sender.Counters.ConnectionsDialled, Is.EqualTo(2));
    }

    private static async Task ForwardAsync(Socket accepted, NodeAddress node)
    {
        await using NetworkStream incoming = new(accepted, ownsSocket: true);
        using TcpClient outgoing = new();
        await outgoing.ConnectAsync(IPAddress.Loopback, node.Port);
        await Task.WhenAny(incoming.CopyToAsync(outgoing.GetStream()), outgoing.GetStream().CopyToAsync(incoming));
    }
}
