using System.Net.Sockets;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>A moment without memory costs a connection, and not the peer.</summary>
internal sealed class TcpFailingStreamTests
{
    [Test]
    public async Task Writer_that_throws_should_give_way_to_a_new_connection()
    {
        FailingStreams streams = new();
        await using TestNode node = await TestNode.OpenAsync(streams, 1);
        await using TestNode peer = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        await node.SendAsync(peer, TestNode.Frame(1));
        await peer.NextFrameAsync();

        streams.FailOnce();
        await node.SendAsync(peer, TestNode.Frame(2));
        await node.NextSignalAsync(PeerSignal.Reset);
        await node.SendAsync(peer, TestNode.Frame(3));

        Assert.That(TestNode.Number(await peer.NextSignalAsync(PeerSignal.None)), Is.EqualTo(3));
    }

    private sealed class FailingStreams : ITransportFactory, IStreamUpgrade
    {
        private bool _fails;

        public bool AllowsPlain => false;

        public void FailOnce() => Volatile.Write(ref _fails, true);

        public async ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken)
        {
            TcpTransport transport = new(context, await TcpSockets.ListenAsync(context, cancellationToken), this);
            transport.Start();
            return transport;
        }

        public ValueTask<UpgradedStream> UpgradeAsync(
            Socket socket, bool dialled, CancellationToken cancellationToken) =>
            new(new UpgradedStream(new FailingStream(socket, this), PeerProof.None));

        private sealed class FailingStream(Socket socket, FailingStreams owner)
            : NetworkStream(socket, ownsSocket: true)
        {
            public override ValueTask WriteAsync(
                ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
                Interlocked.Exchange(ref owner._fails, false)
                    ? throw NoMemory.Create()
                    : base.WriteAsync(buffer, cancellationToken);
        }
    }
}
