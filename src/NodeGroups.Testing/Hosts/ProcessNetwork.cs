using System.Diagnostics.CodeAnalysis;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>
/// The transport factory of one test host's process. It opens the node's <see cref="TestTransport"/>, and disconnects
/// it when the process ends. Thread-safe.
/// </summary>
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

        // A dead process must not report metrics, and the test process must not keep its node alive.
        RuntimeDiagnostics.Remove(transport?.Self.Id ?? NodeId.None);
    }
}
