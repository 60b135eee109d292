using System.Collections.Concurrent;
using NodeGroups;

namespace Cluster.Links;

/// <summary>Opens transports that drop all frames between chosen pairs of nodes, as a faulty switch would.</summary>
internal sealed class BreakableLinks(ITransportFactory inner) : ITransportFactory
{
    private readonly ConcurrentDictionary<(NodeAddress From, NodeAddress To), bool> _broken = new();

    public void Break(NodeAddress one, NodeAddress other)
    {
        _broken[(one, other)] = true;
        _broken[(other, one)] = true;
    }

    public void MendAll() => _broken.Clear();

    public async ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken = default) =>
        new Transport(await inner.OpenAsync(context, cancellationToken), this);

    private sealed class Transport(ITransport inner, BreakableLinks links) : ITransport
    {
        public NodeAddress LocalAddress => inner.LocalAddress;

        public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken = default) =>
            links._broken.ContainsKey((LocalAddress, to))
                ? ValueTask.CompletedTask
                : inner.SendAsync(to, frame, cancellationToken);

        public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken = default) =>
            inner.ReceiveAllAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
