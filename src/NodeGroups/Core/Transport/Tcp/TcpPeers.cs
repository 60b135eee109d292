using System.Collections.Concurrent;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Maps addresses to the peers of a TCP transport. Thread-safe.</summary>
/// <remarks>An alias is an address, such as a DNS name, that leads to a node that advertises a different address. It
/// maps to that node's peer.</remarks>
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
    /// <param name="replaced">The previous node at the address, if a dial has shown that it was replaced.</param>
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

            // The address was an alias of another peer, but now has its own node.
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

    /// <summary>Removes the aliases of an unreachable peer, because they may lead to another node by now.</summary>
    public void ForgetAliases(TcpPeer peer) => Forget((address, known) => known == peer && address != peer.Address);

    /// <summary>Expires the aliases, so that the next frame to each alias checks again which node responds
    /// there.</summary>
    /// <remarks>A load balancer chooses a node for each connection. If its address always mapped to the first node that
    /// responded, clusters that started separately behind it would never merge.</remarks>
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

    /// <summary>Closes a peer if the transport is closing, because a peer added during shutdown may have missed
    /// <see cref="Close"/>.</summary>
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
