using System.Net;
using System.Net.Sockets;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Schedules and runs the dials (outgoing connection attempts) of a TCP transport. A dial results in a
/// connection or a failure signal.</summary>
internal sealed class TcpDialer(TcpTransport transport)
{
    /// <summary>The limit of concurrent dials. It applies separately to dials for the application and to all other
    /// dials.</summary>
    public const int DialLimit = 4;

    private readonly DialSlots _slots = new(DialLimit);
    private readonly TcpConnector _connector = new(transport);
    private readonly DialFailures _failures = new(transport);

    /// <summary>Dials a peer soon, unless the other side does so first. Returns before the dial runs.</summary>
    /// <remarks>A host name is resolved before the dial takes a slot, so that a slow lookup does not delay other
    /// dials.</remarks>
    public void Start(TcpPeer peer)
    {
        if (HostResolver.ParseAddress(peer.Address.Host) is { } address)
        {
            peer.ResolvedAddresses = [address];
            Enter(peer);
            return;
        }

        ThreadPool.UnsafeQueueUserWorkItem(
            static state => _ = state.Dialer.FindAsync(state.Peer), (Dialer: this, Peer: peer), preferLocal: false);
    }

    /// <summary>Dials an address to identify the node that listens there. Never throws.</summary>
    /// <returns>The node's id, or <see cref="NodeId.None"/> if no node responds; null if a connection limit or shutdown
    /// prevented the dial.</returns>
    public async Task<NodeId?> QueryAsync(NodeAddress address)
    {
        try
        {
            IPAddress[] found = await FindAsync(address).ConfigureAwait(false);
            return (await _connector.ConnectAsync(found, address.Port, seen: 0, isIdentityQuery: true)
                .ConfigureAwait(false)).Node.Id;
        }
        catch (Exception e)
        {
            _failures.Record(address, e, name: null, isNoteworthy: false);
            return transport.IsClosed || e is HandshakeException { IsTransient: true } ? null : NodeId.None;
        }
    }

    private ValueTask<IPAddress[]> FindAsync(NodeAddress address) =>
        transport.Resolver.FindAsync(address.Host, transport.Limits.DialTimeout, transport.Ended);

    private async Task FindAsync(TcpPeer peer)
    {
        try
        {
            peer.ResolvedAddresses = await FindAsync(peer.Address).ConfigureAwait(false);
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

    /// <summary>Dials a peer, and records the connection or the failure. Never throws.</summary>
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
            // Only identify the node, because a new connection would replace a working connection to it.
            (_, Peer node) = await ConnectAsync(isIdentityQuery: true).ConfigureAwait(false);
            if (node.Address != peer.Address)
            {
                return transport.Peers.GetOrAdd(node.Address);
            }

            peer.WasAlias = false;
        }

        return (await ConnectAsync(isIdentityQuery: false).ConfigureAwait(false)).Owner;

        Task<(TcpPeer? Owner, Peer Node)> ConnectAsync(bool isIdentityQuery) =>
            _connector.ConnectAsync(
                peer.ResolvedAddresses, peer.Address.Port, peer.State.Dialing.Seen, isIdentityQuery);
    }

    /// <summary>Records a failed dial. It must not throw, or the peer would stay in the dialling state and keep its
    /// slot forever.</summary>
    private void Failed(TcpPeer peer, Exception e)
    {
        DialProblem problem =
            new(PeerSignal.TimedOut, "the connection attempt failed because of an error on this node.");
        try
        {
            problem = Record(peer, e);
        }
        catch (Exception exception)
        {
            transport.Loops.Report("diagnosing a failed connection attempt", exception);
        }

        try
        {
            peer.DialFailed(problem);
        }
        catch (Exception exception)
        {
            transport.Loops.Report("reporting a failed connection attempt", exception);
        }
    }

    private DialProblem Record(TcpPeer peer, Exception e)
    {
        // A timeout does not show that the other side accepts this node's credentials again.
        peer.Distrust = e switch
        {
            HandshakeException { IsDistrust: true } => e.Message,
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => null,
            _ => peer.Distrust,
        };

        // Log before signalling, so that code that sees the signal finds the log entry.
        return _failures.Record(peer.Address, e, peer.Name, peer.State.ShouldLogFailure());
    }
}
