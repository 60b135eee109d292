using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>What <see cref="TransportLimits"/> change, with values other than their defaults.</summary>
[TestFixture]
public sealed class LimitEffectTests
{
    private static readonly NodeAddress Elsewhere = NodeAddress.Loopback(9);
    private static readonly TransportLimits OneConnection = new() { Connections = 1 };

    [Test]
    public async Task Node_should_refuse_a_connection_beyond_the_limit_of_its_options()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        NodeOptions options = new() { ClusterId = "test", Transport = OneConnection };
        await using Node node = await Node.StartAsync(options, safety.Token);
        using RawPeer first = await RawPeer.ConnectAsync(node.Address, safety.Token);
        await first.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, 2, Elsewhere, default));
        await first.ReadHandshakeAsync();

        // The answer shows that the node has counted the connection.
        ArrayBufferWriter<byte> ping = new();
        MessageCodec.Encode(NodeId.None, new Ping(1, []), ping);
        await first.SendAsync(ping.WrittenSpan.ToArray());
        await first.ReadAsync(1);

        using RawPeer second = await RawPeer.ConnectAsync(node.Address, safety.Token);

        HandshakeMessage answer = await second.ReadHandshakeAsync();
        Assert.That((answer.Kind, answer.Code), Is.EqualTo((HandshakeKind.Reject, TransportFailureReason.Limit)));
    }

    [Test]
    public async Task Dial_should_fail_beyond_the_limit_of_connections()
    {
        await using TestNode a = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: OneConnection);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        await using TestNode c = await TestNode.OpenAsync(TcpTransportFactory.Instance, 3);
        await b.SendAsync(a, TestNode.Frame(1));
        await a.NextFrameAsync();

        await a.SendAsync(c, TestNode.Frame(2));

        Assert.That((await a.NextAsync()).Signal, Is.EqualTo(PeerSignal.TimedOut));
        Assert.That((a.Counters.FailedFor(TransportFailureReason.Limit), c.Counters.ConnectionsAccepted),
            Is.EqualTo((1, 0)));
    }

    [TestCase(1024, 1024, 0)]
    [TestCase(1024, 1025, 1)]
    [TestCase(8192, 8192, 0)]
    [TestCase(8192, 8193, 1)]
    public async Task Handshake_should_be_too_large_beyond_the_limit(int limit, int bytes, int refused)
    {
        await using TestNode node = await TestNode.OpenAsync(
            TcpTransportFactory.Instance, 1, limits: new TransportLimits { HandshakeBytes = limit });
        int body = bytes - HandshakeMessage.HeaderSize;
        byte[] hello = RawPeer.Introduce(HandshakeKind.Hello, 2, Elsewhere, default).Encode();
        using RawPeer peer = await RawPeer.ConnectAsync(node);

        await peer.SendAsync([.. hello[..8], (byte)body, (byte)(body >> 8)]);
        peer.EndSending();
        await peer.ReadToEndAsync();

        Assert.That(node.Counters.FailedFor(TransportFailureReason.TooLarge), Is.EqualTo(refused));
    }

    [TestCase(4)]
    [TestCase(7)]
    public async Task Frames_of_membership_should_be_dropped_beyond_their_queue(int kibibytes)
    {
        TransportLimits limits = new() { MembershipQueueBytes = kibibytes * 1024 };
        await using TestNode node =
            await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: limits, time: new FakeTimeProvider());
        using Socket silent = RawPeer.Listen(out NodeAddress address);

        for (uint i = 0; i < 10; i++)
        {
            await node.Transport.SendAsync(address, TestNode.Frame(i, 1024, membership: true), node.Cancel);
        }

        Assert.That(node.Counters.DroppedFor(TransportDropReason.QueueFull), Is.EqualTo(10 - kibibytes));
    }

    [TestCase(2)]
    [TestCase(80)]
    public void Host_should_start_twice_as_many_handshakes_at_once_as_it_may_in_a_second(int rate)
    {
        HandshakeGate gate = new(
            new TransportLimits { HandshakesPerSecondPerAddress = rate, PendingHandshakesPerAddress = 500 },
            new FakeTimeProvider());
        using CancellationTokenSource handshake = new();

        int entered = Enumerable.Range(0, 200)
            .Count(attempt => gate.TryEnter(IPAddress.Parse("192.0.2.1"), handshake, out _));

        Assert.That(entered, Is.EqualTo(2 * rate));
    }

    /// <summary>Linux does not answer a dial while the backlog of the listener is full.</summary>
    [Test]
    [Platform("Linux")]
    public async Task Dial_without_an_answer_should_end_at_the_dial_timeout()
    {
        WaitingTimes time = new();
        TransportLimits limits = new() { DialTimeout = TimeSpan.FromSeconds(1.25) };
        await using TestNode node =
            await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: limits, time: time);
        using Socket full = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        full.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        full.Listen(0);
        NodeAddress address = NodeAddress.Loopback(((IPEndPoint)full.LocalEndPoint!).Port);
        using RawPeer waiting = await RawPeer.ConnectAsync(address, node.Cancel);
        Assert.That(full.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead), "the backlog has its connection");

        await node.Transport.SendAsync(address, TestNode.Frame(1), node.Cancel);
        await time.Waits.ReadAllAsync(node.Cancel).FirstAsync(wait => wait == limits.DialTimeout, node.Cancel);
        time.Advance(limits.DialTimeout);

        Assert.That((await node.NextAsync()).Signal, Is.EqualTo(PeerSignal.TimedOut));
    }

    [Test]
    public async Task Look_up_without_an_answer_should_end_at_the_dial_timeout()
    {
        WaitingTimes time = new();
        TaskCompletionSource<IPAddress[]> answer = new();
        HostResolver resolver = new(_ => answer.Task.GetAwaiter().GetResult(), time);
        TransportLimits limits = new() { DialTimeout = TimeSpan.FromSeconds(1.25) };
        await using TestNode node =
            await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: limits, resolver: resolver);

        await node.Transport.SendAsync(new NodeAddress("stuck", 7400), TestNode.Frame(1), node.Cancel);
        TimeSpan wait = await time.Waits.ReadAsync(node.Cancel);
        time.Advance(wait);
        PeerSignal signal = (await node.NextAsync()).Signal;
        answer.SetResult([IPAddress.Loopback]);

        Assert.That((wait, signal), Is.EqualTo((limits.DialTimeout, PeerSignal.TimedOut)));
    }
}
