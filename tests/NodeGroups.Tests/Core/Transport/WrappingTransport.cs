namespace NodeGroups.Tests.Transport;

/// <summary>An application's transport around another one, and its own factory. It serves one node.</summary>
internal sealed class WrappingTransport(ITransportFactory factory) : ITransportFactory, ITransport
{
    public ITransport Inner { get; private set; } = null!;

    public Func<TransportContext, TransportContext> ChangeContext { get; init; } = context => context;

    /// <summary>Gets what the node receives in place of a frame or signal.</summary>
    public Func<ReceivedFrame, IEnumerable<ReceivedFrame>> Deliver { get; init; } = received => [received];

    /// <summary>Gets or sets what happens before a frame is passed on; null for nothing.</summary>
    public Func<ValueTask>? BeforeSending { get; set; }

    /// <summary>Gets what each attempt to receive throws; null for nothing.</summary>
    public Exception? ReceivingThrows { get; init; }

    public bool HasSent { get; private set; }

    public bool IsDisposed { get; private set; }

    /// <summary>Gets what it reports as its address; null for the true one.</summary>
    public NodeAddress? ClaimedAddress { get; init; }

    public NodeAddress LocalAddress => ClaimedAddress ?? Inner.LocalAddress;

    public async ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken)
    {
        Inner = await factory.OpenAsync(ChangeContext(context), cancellationToken);
        return this;
    }

    public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken)
    {
        HasSent = true;
        return BeforeSending is { } before ? SendAfterAsync(before()) : Inner.SendAsync(to, frame, cancellationToken);

        async ValueTask SendAfterAsync(ValueTask waiting)
        {
            await waiting;
            await Inner.SendAsync(to, frame, cancellationToken);
        }
    }

    public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken) =>
        ReceivingThrows is { } failure ? throw failure : Inner.ReceiveAllAsync(cancellationToken).SelectMany(Deliver);

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return Inner.DisposeAsync();
    }
}
