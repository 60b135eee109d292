using System.Collections.Concurrent;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The peers of a transport by address. Several addresses can lead to one peer. Thread-safe.</summary>
internal sealed class TcpPeers(TcpTransport transport)
{
    private readonly ConcurrentDictionary<NodeAddress, TcpPeer> _peers = new();

    public TcpPeer? Find(NodeAddress address) => _peers.GetValueOrDefault(address);

    public TcpPeer GetOrAdd(NodeAddress address) =>
        _peers.TryGetValue(address, out TcpPeer? peer)
            ? peer
            : CloseLate(_peers.GetOrAdd(address, static (a, owner) => new TcpPeer(owner, a), transport));

    /// <summary>Gives a connection to the peer at its address.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="replaced">The node known there before, if a dial has shown that another one has replaced
    /// it.</param>
    /// <returns>The peer; null if the transport has ended.</returns>
    public TcpPeer? Attach(TcpConnection connection, out NodeId replaced)
    {
        NodeAddress address = connection.Remote.Address;
        while (true)
        {
            TcpPeer peer = GetOrAdd(address);
            if (peer.Address == address && peer.TryAttach(connection, out replaced))
            {
                return peer;
            }

            if (transport.Ended.IsCancellationRequested)
            {
                replaced = default;
                return null;
            }

            // The address was an alias of another peer, but a node of its own answers there now.
            _peers.TryUpdate(address, new TcpPeer(transport, address), peer);
        }
    }

    /// <summary>Makes the address of a peer an alias of another peer.</summary>
    public void Merge(TcpPeer alias, TcpPeer target)
    {
        if (alias.TryMoveTo(target))
        {
            _peers.TryUpdate(alias.Address, target, alias);
        }
    }

    /// <summary>Removes the aliases of a peer that cannot be reached: their names may lead elsewhere now.</summary>
    public void ForgetAliases(TcpPeer peer) => Forget((address, known) => known == peer && address != peer.Address);

    /// <summary>Lets the next frame for each alias find out anew which node answers there.</summary>
    /// <remarks>A load balancer chooses a node for each connection. Clusters that have started apart behind one would
    /// never meet if its address kept leading to the first node that answered.</remarks>
    public void ExpireAliases()
    {
        foreach ((NodeAddress address, TcpPeer peer) in _peers)
        {
            bool isFixed = address == peer.Address || (address.Host == "localhost" && address.Port == peer.Address.Port);
            if (!isFixed)
            {
                _peers.TryUpdate(address, new TcpPeer(transport, address) { WasAlias = true }, peer);
            }
        }
    }

    /// <summary>Removes peers that have had no connection and no frames for long.</summary>
    public void RemoveUnused()
    {
        double limit = transport.Limits.IdleTimeout.TotalMilliseconds;
        Forget((_, peer) => peer.State.TryRetire(limit));
    }

    public void Close(bool flush)
    {
        foreach ((_, TcpPeer peer) in _peers)
        {
            peer.State.Close(flush);
            peer.Flush();
        }
    }

    /// <summary>Closes a peer that has come too late to be closed with the others.</summary>
    public TcpPeer CloseLate(TcpPeer peer)
    {
        if (transport.IsClosed)
        {
            peer.State.Close(flush: !transport.Ended.IsCancellationRequested);
        }

        return peer;
    }

    private void Forget(Func<NodeAddress, TcpPeer, bool> isForgotten)
    {
        foreach (KeyValuePair<NodeAddress, TcpPeer> entry in _peers)
        {
            if (isForgotten(entry.Key, entry.Value))
            {
                _peers.TryRemove(entry);
            }
        }
    }
}
