using System.Diagnostics.CodeAnalysis;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>The network as one process of a host has it. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The node disposes its transport.")]
internal sealed class ProcessNetwork(TestNetwork network, Endpoint endpoint) : IInProcessNetwork
{
    private TestTransport? _transport;
    private bool _hasEnded;

    public ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken = default)
    {
        lock (network.Lock)
        {
            if (_hasEnded || endpoint.Listener is not null)
            {
                throw new TransportException(
                    $"Cannot listen at {endpoint.Address}, because a host of a test cluster can have only one node.");
            }

            return new(endpoint.Listener = _transport = new TestTransport(network, endpoint, context));
        }
    }

    /// <inheritdoc cref="TestTransport.Disconnect"/>
    public void End(PeerSignal signal)
    {
        TestTransport? transport;
        lock (network.Lock)
        {
            (_hasEnded, transport) = (true, _transport);
            transport?.Disconnect(signal);
        }

        // A dead process has no metrics, and the process that runs the test must not keep its node.
        RuntimeDiagnostics.Remove(transport?.Self.Id ?? NodeId.None);
    }
}
