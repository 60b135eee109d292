using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Adapts a custom transport that does not wrap TCP. The node sees only its frames and signals, so this class
/// knows no connections, keys or problems, and cannot close a connection.</summary>
internal sealed class OpaqueTransport(ITransport inner) : IInspectableTransport
{
    public ITransport Inner => inner;

    public NodeAddress LocalAddress => inner.LocalAddress;

    public TransportCounters Counters { get; } = new();

    public int Connections => 0;

    public Inbox? Inbox => null;

    public IReadOnlyList<string> AcceptedKeys => [];

    public IReadOnlyList<ConnectionRefusal> Refusals => [];

    public string? CredentialProblem => null;

    public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken) =>
        inner.SendAsync(to, frame, cancellationToken);

    public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken) =>
        inner.ReceiveAllAsync(cancellationToken);

    public DialProblem? ProblemAt(NodeAddress address) => null;

    public string? DistrustAt(NodeAddress address) => null;

    public bool IsConnected(NodeAddress address) => false;

    public Task<bool> IsReachableAsync(Peer member) => Task.FromResult(true);

    public Task<NodeId?> QueryAsync(NodeAddress address) => Task.FromResult<NodeId?>(null);

    public string? KeyIdOf(NodeId id) => null;

    public string? ProvenNameOf(NodeId id) => null;

    public void Refuse(Peer peer, TransportFailureReason reason)
    {
    }

    public void Abandon(Member member)
    {
    }

    public void Abort()
    {
    }

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}
