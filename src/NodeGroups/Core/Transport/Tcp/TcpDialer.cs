using System.Net;
using System.Net.Sockets;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Runs the dials of all peers. Each ends with a connection or a signal.</summary>
internal sealed class TcpDialer(TcpTransport transport)
{
    /// <summary>The number of dials for the application, and of others, that run at the same time.</summary>
    public const int DialLimit = 4;

    private readonly DialSlots _slots = new(DialLimit);
    private readonly TcpConnector _connector = new(transport);
    private readonly DialFailures _failures = new(transport);

    /// <summary>Dials a peer soon, unless the other side does so first. Returns before the dial runs.</summary>
    /// <remarks>A name is resolved before the dial takes a slot, as this may take long and must not delay
    /// others.</remarks>
    public void Start(TcpPeer peer)
    {
        if (HostResolver.Read(peer.Address.Host) is { } address)
        {
            peer.Found = [address];
            Enter(peer);
            return;
        }

        ThreadPool.UnsafeQueueUserWorkItem(
            static state => _ = state.Dialer.FindAsync(state.Peer), (Dialer: this, Peer: peer), preferLocal: false);
    }

    /// <summary>Finds out which node answers at an address. Never throws.</summary>
    /// <returns>The node that answers, or none; null if a limit of connections or the end of this node prevented the
    /// dial.</returns>
    public async Task<NodeId?> QueryAsync(NodeAddress address)
    {
        try
        {
            IPAddress[] found = await FindAsync(address).ConfigureAwait(false);
            return (await _connector.ConnectAsync(found, address.Port, seen: 0, isQuestion: true)
                .ConfigureAwait(false)).Node.Id;
        }
        catch (Exception e)
        {
            _failures.Record(address, e, name: null, isNews: false);
            return transport.IsClosed || e is HandshakeException { IsPassing: true } ? null : NodeId.None;
        }
    }

    private ValueTask<IPAddress[]> FindAsync(NodeAddress address) =>
        transport.Resolver.FindAsync(address.Host, transport.Limits.DialTimeout, transport.Ended);

    private async Task FindAsync(TcpPeer peer)
    {
        try
        {
            peer.Found = await FindAsync(peer.Address).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (peer.State.TryStartDial())
            {
                Failed(peer, e);
            }

            transport.Work.Remove();
            return;
        }

        Enter(peer);
    }

    private void Enter(TcpPeer peer)
    {
        DialKind kind = peer.State.GetDialKind();
        if (_slots.TryStart(peer, kind))
        {
            Launch(peer, kind);
        }
    }

    private void Launch(TcpPeer peer, DialKind kind) => ThreadPool.UnsafeQueueUserWorkItem(
        static state => _ = state.Dialer.RunAsync(state.Peer, state.Kind),
        (Dialer: this, Peer: peer, Kind: kind),
        preferLocal: false);

    private async Task RunAsync(TcpPeer peer, DialKind kind)
    {
        if (peer.State.TryStartDial())
        {
            await DialAsync(peer).ConfigureAwait(false);
        }

        transport.Work.Remove();
        _slots.Release(kind);
        while (_slots.Next(out kind) is { } next)
        {
            Launch(next, kind);
        }
    }

    /// <summary>Ends with a connection or a failure of the peer. Never throws.</summary>
    private async Task DialAsync(TcpPeer peer)
    {
        try
        {
            TcpPeer? owner = await FindOwnerAsync(peer).ConfigureAwait(false);
            if (owner is not null && owner != peer)
            {
                transport.Peers.Merge(peer, owner);
            }

            owner?.Flush();
        }
        catch (Exception e)
        {
            Failed(peer, e);
        }
    }

    /// <summary>Returns the peer of the node that answers at a peer's address.</summary>
    private async Task<TcpPeer?> FindOwnerAsync(TcpPeer peer)
    {
        if (peer.WasAlias)
        {
            // Only a question, as a new connection would replace a working one to the same node.
            (_, Peer node) = await ConnectAsync(isQuestion: true).ConfigureAwait(false);
            if (node.Address != peer.Address)
            {
                return transport.Peers.GetOrAdd(node.Address);
            }

            peer.WasAlias = false;
        }

        return (await ConnectAsync(isQuestion: false).ConfigureAwait(false)).Owner;

        Task<(TcpPeer? Owner, Peer Node)> ConnectAsync(bool isQuestion) =>
            _connector.ConnectAsync(peer.Found, peer.Address.Port, peer.State.Dialing.Seen, isQuestion);
    }

    /// <summary>Ends a dial. Never throws: the peer would count as being dialled for good, and keep its slot.</summary>
    private void Failed(TcpPeer peer, Exception e)
    {
        PeerSignal signal = PeerSignal.TimedOut;
        string problem = "the connection attempt failed because of an error on this node.";
        try
        {
            (signal, problem) = Record(peer, e);
        }
        catch (Exception exception)
        {
            transport.Loops.Report("diagnosing a failed connection attempt", exception);
        }

        try
        {
            peer.DialFailed(signal, problem);
        }
        catch (Exception exception)
        {
            transport.Loops.Report("reporting a failed connection attempt", exception);
        }
    }

    private (PeerSignal Signal, string Problem) Record(TcpPeer peer, Exception e)
    {
        // A dial that only takes too long does not show that the other side has changed its mind.
        peer.Distrust = e switch
        {
            HandshakeException { IsDistrust: true } => e.Message,
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => null,
            _ => peer.Distrust,
        };

        // Logged before it is signalled: code that sees the signal finds the line.
        return _failures.Record(peer.Address, e, peer.Name, peer.State.TryTakeLine());
    }
}
