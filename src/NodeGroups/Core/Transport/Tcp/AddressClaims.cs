using System.Collections.Concurrent;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Decides which node owns an address when a connecting node advertises the address of another running
/// node.</summary>
/// <remarks>This node dials the address, and the node that responds there is the owner. Only one dial per address runs
/// at a time, and its result is cached for a second, so that many claims do not cause many dials.</remarks>
internal sealed class AddressClaims(TcpTransport transport, TcpDialer dialer, Func<NodeAddress, NodeId, bool>? isTaken)
{
    private const int KeptMilliseconds = 1000;
    private const int KeptLimit = 256;
    private readonly ConcurrentDictionary<NodeAddress, CachedQuery> _queries = new();

    /// <summary>Checks the address that a node advertises.</summary>
    /// <returns>True if a dial has verified the claim. False if no other node is known at the address.</returns>
    /// <exception cref="HandshakeException">Another node responds at the address, or none does.</exception>
    public async Task<bool> CheckAsync(Peer claimant, CancellationToken cancellationToken)
    {
        NodeId connected = transport.Peers.Find(claimant.Address)?.ConnectedId ?? NodeId.None;
        if ((connected.IsNone || connected == claimant.Id)
            && isTaken?.Invoke(claimant.Address, claimant.Id) != true)
        {
            return false;
        }

        NodeId answering =
            await QueryAsync(claimant.Address).WaitAsync(cancellationToken).ConfigureAwait(false) ?? NodeId.None;
        if (answering != claimant.Id)
        {
            string problem = answering.IsNone
                ? $"the connecting node advertises {claimant.Address}, which belongs to another node, and a connection "
                    + "attempt to that address failed."
                : $"the connecting node advertises {claimant.Address}, but a different node responds at that address.";
            problem += " Give each node its own Advertise address.";
            throw new HandshakeException(TransportFailureReason.AddressTaken, problem, problem);
        }

        return true;
    }

    /// <summary>Dials a member, whether or not there is a connection.</summary>
    /// <returns>False if it does not answer at its address. True if it does, or if the dial was not possible.</returns>
    public async Task<bool> IsReachableAsync(Peer member) =>
        await QueryAsync(member.Address).ConfigureAwait(false) is not { } answering || answering == member.Id;

    /// <summary>Dials an address to identify the node that listens there.</summary>
    /// <returns>The node's id, or <see cref="NodeId.None"/> if no node responds; null if the dial was not
    /// possible.</returns>
    public Task<NodeId?> QueryAsync(NodeAddress address)
    {
        long now = transport.Now;
        if (_queries.Count >= KeptLimit)
        {
            foreach (KeyValuePair<NodeAddress, CachedQuery> entry in _queries)
            {
                if (entry.Value.IsOld(now))
                {
                    _queries.TryRemove(entry);
                }
            }
        }

        CachedQuery fresh = new(now, new Lazy<Task<NodeId?>>(() => dialer.QueryAsync(address)));
        return _queries.AddOrUpdate(address, fresh, (_, known) => known.IsOld(now) ? fresh : known).Node.Value;
    }

    private sealed record CachedQuery(long StartedAt, Lazy<Task<NodeId?>> Node)
    {
        public bool IsOld(long now) => Node.Value.IsCompleted && now - StartedAt > KeptMilliseconds;
    }
}
