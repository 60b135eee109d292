using System.Net;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>A remote address with which the TCP transport exchanges frames. It has a send queue and a current
/// connection, and is dialled on demand. Thread-safe.</summary>
internal sealed class TcpPeer(TcpTransport transport, NodeAddress address)
{
    private string? _name;
    private int _isRepeating;

    public NodeAddress Address { get; } = address;

    public PeerState State { get; } = new(transport);

    /// <summary>Gets or sets whether this address last led to a node that advertises a different address.</summary>
    public bool WasAlias { get; set; }

    /// <summary>Gets or sets the IP addresses of the host; set before a dial takes a slot.</summary>
    public IPAddress[] ResolvedAddresses { get; set; } = [];

    /// <summary>Gets or sets why the node at this address rejected this node's key or certificate; null if it has not,
    /// or has connected or stopped since.</summary>
    public string? Distrust
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Gets the name of the member at this address, or of the last one; null if none is known.</summary>
    public string? Name => _name = transport.NameAt(Address) ?? _name;

    /// <summary>Gets the node at the other end of the open connection; none if there is no connection.</summary>
    public NodeId ConnectedId => State.Current?.Remote.Id ?? NodeId.None;

    /// <summary>Queues a frame.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="membership">Whether it goes into the membership lane.</param>
    /// <param name="batch">Collects the writer, to start it at the end of the loop's batch; null to start it
    /// now.</param>
    public EnqueueResult Enqueue(ReadOnlySpan<byte> frame, bool membership, BatchWriters? batch)
    {
        EnqueueResult result = State.Add(frame, membership, out PeerActions actions);
        if (batch is not null && actions.Writer is not null)
        {
            batch.Add(actions.Writer);
        }
        else
        {
            Act(actions);
        }

        return result;
    }

    /// <summary>Makes a new connection the current connection, or drains it if the existing connection wins.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="replaced">The previous node at this address, if a dial has shown that it was replaced.</param>
    /// <returns>False if this peer is closed or has moved.</returns>
    public bool TryAttach(TcpConnection connection, out NodeId replaced)
    {
        connection.Bind(this);
        Distrust = null;
        bool isAttached = State.TryAttach(connection, out replaced, out PeerActions actions);
        Act(actions);
        return isAttached;
    }

    /// <summary>Stops writing frames to a connection, and sends the close marker. Reading continues until the other
    /// side closes too.</summary>
    public void Drain(TcpConnection connection) => Act(State.Drain(connection));

    /// <summary>Forgets a connection that has ended.</summary>
    /// <returns>Whether the connection was draining, so that its end is no failure.</returns>
    public bool Detach(TcpConnection connection)
    {
        Act(State.Detach(connection, isQuiet: false));
        return connection.Draining;
    }

    /// <summary>Aborts the connection to a dead member without a signal, and drops its application frames. Membership
    /// frames use a new connection, so that the member can return if it is alive.</summary>
    public void Abandon(Member member)
    {
        _name = member.Name;
        State.DropBulkFor(member.Id);
        if (State.Current is { } current && current.Remote.Id == member.Id)
        {
            PeerActions actions = State.Detach(current, isQuiet: true);
            current.Abort(PeerSignal.Reset, reset: true);
            Act(actions);
        }
    }

    /// <summary>Records a failed dial, drops the frames that waited for it and signals the failure.</summary>
    public void DialFailed(DialProblem problem)
    {
        if (State.DialFailed(problem) is { } lastId)
        {
            transport.Peers.ForgetAliases(this);
            transport.Signal(new Peer(lastId, Address), problem.Signal, problem.Text);
        }
    }

    /// <summary>Moves all frames to the peer whose node responds at this address, unless this peer has its own
    /// connection.</summary>
    /// <returns>Whether this peer is an alias from now on.</returns>
    public bool TryMoveTo(TcpPeer target)
    {
        if (State.TryMove() is not { } frames)
        {
            return false;
        }

        target.Act(target.State.TakeOver(frames));
        return true;
    }

    /// <summary>Starts the writer of a closing peer.</summary>
    public void Flush() => Act(State.Flush());

    private void Act(in PeerActions actions)
    {
        actions.Writer?.StartWriter();
        actions.Closing?.StartWriter();
        actions.Replaced?.Abort(PeerSignal.Reset);
        if (actions.Dials)
        {
            transport.StartDial(this);
        }

        if (actions.Failure != PeerSignal.None && Interlocked.Exchange(ref _isRepeating, 1) == 0)
        {
            // Posting a signal may run the inbox's reader inline, which must not happen on a sender's thread.
            ThreadPool.UnsafeQueueUserWorkItem(
                static state => state.Owner.RepeatFailure(state.Peer, state.Signal),
                (Owner: this, Peer: new Peer(actions.LastId, Address), Signal: actions.Failure),
                preferLocal: false);
        }
    }

    /// <summary>Signals the last failure again, for all frames dropped since then.</summary>
    private void RepeatFailure(Peer peer, PeerSignal signal)
    {
        // Clear the flag first, so that a frame dropped from now on causes a new signal.
        Volatile.Write(ref _isRepeating, 0);
        try
        {
            transport.Inbox.Signal(peer, signal, State.Dialing.Problem?.Text ?? string.Empty);
        }
        catch (Exception exception)
        {
            transport.Loops.Report("reporting a failed connection attempt", exception);
        }
    }
}
