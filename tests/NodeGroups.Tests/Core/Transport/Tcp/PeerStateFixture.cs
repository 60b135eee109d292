using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The state of one peer of node 1, with connections that have no socket: nothing carries its decisions
/// out.</summary>
internal abstract class PeerStateFixture
{
    /// <summary>The size of a frame that fills a lane.</summary>
    protected const int LaneBytes = 65_536;

    private TestNode _node = null!;

    protected FakeTimeProvider Time { get; private set; } = null!;

    protected PeerState State { get; private set; } = null!;

    private TcpTransport Transport => (TcpTransport)_node.Transport;

    [SetUp]
    public async Task OpenAsync()
    {
        Time = new FakeTimeProvider();
        TransportLimits limits = new() { SendQueueBytes = LaneBytes, MembershipQueueBytes = LaneBytes };
        _node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: limits, time: Time);
        State = CreateState();
    }

    [TearDown]
    public async Task CloseAsync() => await _node.DisposeAsync();

    protected static NodeId IdOf(ulong node) => new(node, node);

    protected PeerState CreateState() => new(Transport);

    protected long DroppedFor(TransportDropReason reason) => _node.Counters.DroppedFor(reason);

    /// <summary>Creates a connection that another node has dialled.</summary>
    protected TcpConnection Accept(ulong node = 2, ulong dial = 1, bool isProven = false) => new(
        Transport,
        socket: null!,
        Stream.Null,
        new HandshakeResult(
            new Peer(IdOf(node), NodeAddress.Loopback(1)), new DialNumbers(dial, 0), isProven, IsIdentityQuery: false),
        dialled: false);

    protected PeerActions Attach(TcpConnection connection)
    {
        Assert.That(State.TryAttach(connection, out _, out PeerActions actions), Is.True);
        return actions;
    }

    protected TcpConnection Connect()
    {
        TcpConnection connection = Accept();
        Attach(connection);
        return connection;
    }

    /// <summary>Adds a frame, which is queued or dropped.</summary>
    protected PeerActions Add(bool membership = false, int size = 64)
    {
        EnqueueResult result = State.Add(TestNode.Frame(1, size), membership, out PeerActions actions);
        Assert.That(result, Is.EqualTo(EnqueueResult.Done));
        return actions;
    }

    protected WriteStep Write(TcpConnection connection) => State.NextWrite(connection, out _);

    protected NodeId? FailDial() => State.DialFailed(DialProblem.ClosedPort);
}
