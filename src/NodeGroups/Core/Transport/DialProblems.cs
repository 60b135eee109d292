using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Provides the reason why an address could not be reached, for errors and logs. Thread-safe.</summary>
/// <remarks>The library's transports know the reason. For a custom transport, it is inferred from signals and
/// exceptions.</remarks>
internal sealed class DialProblems(IInspectableTransport transport)
{
    private const int AddressLimit = 4096;

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeAddress, DialProblem> _signalled = [];

    /// <inheritdoc cref="IInspectableTransport.Refusals"/>
    public IReadOnlyList<ConnectionRefusal> Refusals => transport.Refusals;

    /// <summary>Gets or sets a function that replaces an address's problem if the node knows more than its
    /// transport.</summary>
    public Func<NodeAddress, DialProblem?, DialProblem?> Refine { get; set; } = static (_, problem) => problem;

    /// <inheritdoc cref="IInspectableTransport.ProblemAt"/>
    public DialProblem? Find(NodeAddress address) =>
        Refine(address, transport.ProblemAt(address) ?? FindSignalled(address));

    /// <summary>Records a frame or signal of a custom transport. Anything but a failed dial clears the problem, because
    /// it proves that there has been a connection.</summary>
    public void Record(NodeAddress address, PeerSignal signal) => Set(address, Describe(signal));

    /// <summary>Records that a custom transport threw instead of sending a frame.</summary>
    public void Record(NodeAddress address, Exception exception)
    {
        // The frames of the library's transports are not recorded, so nothing would clear the problem.
        if (transport.Inbox is null)
        {
            string cause = ExceptionText.Describe(exception);
            Set(address, new(PeerSignal.None, $"this node's transport could not send to that address ({cause})."));
        }
    }

    private DialProblem? FindSignalled(NodeAddress address)
    {
        lock (_gate)
        {
            return _signalled.GetValueOrDefault(address);
        }
    }

    private void Set(NodeAddress address, DialProblem? problem)
    {
        lock (_gate)
        {
            if (problem is null)
            {
                _signalled.Remove(address);
                return;
            }

            // Problems that still matter are recorded again at the next dial.
            if (_signalled.Count >= AddressLimit)
            {
                _signalled.Clear();
            }

            _signalled[address] = problem;
        }
    }

    private static DialProblem? Describe(PeerSignal signal) => signal switch
    {
        PeerSignal.Rejected => new(
            signal,
            "the handshake was rejected. Check that both nodes have the same ClusterId, and read the logs of their "
            + "transports."),
        PeerSignal.Refused => DialProblem.ClosedPort,
        PeerSignal.TimedOut => new(signal, "the transport could not reach that address."),
        PeerSignal.Self => DialProblem.OwnAddress,
        _ => null,
    };
}
