namespace NodeGroups.Gossip;

/// <summary>Selects random peers for a gossip strategy, and reuses one buffer to avoid allocations.</summary>
internal sealed class PeerSampleBuffer
{
    private NodeId[] _peers = new NodeId[4];
    private int _drawn;

    /// <summary>Gets the peers drawn last.</summary>
    public ReadOnlySpan<NodeId> Latest => _peers.AsSpan(0, _drawn);

    /// <summary>Draws distinct peers; all if there are fewer than requested.</summary>
    /// <returns>The peers; valid until the next call.</returns>
    public ReadOnlySpan<NodeId> Draw(int count, IGossipContext context)
    {
        if (count > _peers.Length)
        {
            _peers = new NodeId[Math.Max(count, 2 * _peers.Length)];
        }

        _drawn = context.DrawPeers(_peers.AsSpan(0, count));
        return Latest;
    }

    /// <summary>Sends a message to distinct random peers; to all if there are fewer than requested.</summary>
    public void Send(int count, in GossipMessage message, IGossipContext context)
    {
        foreach (NodeId peer in Draw(count, context))
        {
            context.Send(peer, message);
        }
    }
}
