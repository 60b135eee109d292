using System.Net;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>An address with which this node exchanges frames. Thread-safe.</summary>
internal sealed class TcpPeer(TcpTransport transport, NodeAddress address)
{
    private string? _name;
    private int _isRepeating;

    public NodeAddress Address { get; } = address;

    public PeerState State { get; } = new(transport);

    /// <summary>Gets or sets whether this address last led to a node that advertises another one.</summary>
    public bool WasAlias { get; set; }

    /// <summary>Gets or sets the IP addresses of the host; set before a dial takes a slot.</summary>
    public IPAddress[] Found { get; set; } = [];

    /// <summary>Gets or sets why the node here refused this node's key or certificate; null if it has not, or has
    /// connected or stopped since.</summary>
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
    /// <param name="batch">Takes a writer that is to start at the end of the loop's batch; null to start it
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

    /// <summary>Takes a new connection, or drains it if another one stays.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="replaced">The node known here before, if a dial has shown that another one has replaced it.</param>
    /// <returns>False if this peer is closed or has moved.</returns>
    public bool TryAttach(TcpConnection connection, out NodeId replaced)
    {
        connection.Bind(this);
        Distrust = null;
        bool isAttached = State.TryAttach(connection, out replaced, out PeerActions actions);
        Act(actions);
        return isAttached;
    }

    /// <summary>Writes no more frames into a connection, only the close marker. It reads on until the other side ends,
    /// too.</summary>
    public void Drain(TcpConnection connection) => Act(State.Drain(connection));

    /// <summary>Forgets a connection that has ended.</summary>
    /// <returns>Whether it was being drained: its end needs no signal.</returns>
    public bool Detach(TcpConnection connection)
    {
        Act(State.Detach(connection, isQuiet: false));
        return connection.Draining;
    }

    /// <summary>Breaks the connection to a dead member, without a signal, and drops the application's frames for it.
    /// Frames of membership go over a new connection, as they let a member that lives return.</summary>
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
    public void DialFailed(PeerSignal signal, string problem)
    {
        if (State.DialFailed(signal, problem) is { } lastId)
        {
            transport.Peers.ForgetAliases(this);
            transport.Signal(new Peer(lastId, Address), signal, problem);
        }
    }

    /// <summary>Gives all frames to the peer whose node answers at this address, unless this one has a connection of
    /// its own.</summary>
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
            // The reader may run where a signal is posted: never on a sender's thread.
            ThreadPool.UnsafeQueueUserWorkItem(
                static state => state.Owner.RepeatFailure(state.Peer, state.Signal),
                (Owner: this, Peer: new Peer(actions.LastId, Address), Signal: actions.Failure),
                preferLocal: false);
        }
    }

    /// <summary>Signals the last failure again, for all frames dropped since then.</summary>
    private void RepeatFailure(Peer peer, PeerSignal signal)
    {
        // Cleared first: a frame dropped from now on causes a signal of its own.
        Volatile.Write(ref _isRepeating, 0);
        try
        {
            transport.Inbox.Signal(peer, signal, State.Dialing.Problem ?? string.Empty);
        }
        catch (Exception exception)
        {
            transport.Loops.Report("reporting a failed connection attempt", exception);
        }
    }
}
