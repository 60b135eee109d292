namespace NodeGroups.UpgradeHost;

/// <summary>An application's wrapper of the TCP transport, and its own factory. It serves one node.</summary>
internal sealed class TcpWrapper : ITransportFactory, ITransport
{
    private ITransport _tcp = null!;

    public NodeAddress LocalAddress => _tcp.LocalAddress;

    public async ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken)
    {
        _tcp = await TcpTransportFactory.Instance.OpenAsync(context, cancellationToken);
        return this;
    }

    public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken) =>
        _tcp.SendAsync(to, frame, cancellationToken);

    public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken) =>
        _tcp.ReceiveAllAsync(cancellationToken);

    public ValueTask DisposeAsync() => _tcp.DisposeAsync();
}
