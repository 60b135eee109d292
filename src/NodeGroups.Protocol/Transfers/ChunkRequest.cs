using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>An outstanding request for one chunk of a large payload.</summary>
/// <param name="Pipe">The pipeline to the peer that got the request; null if the chunk is not requested.</param>
/// <param name="At">When the request was sent.</param>
/// <param name="Order">The request's sequence number among the requests to that peer.</param>
internal readonly record struct ChunkRequest(PeerChunkPipeline? Pipe, MonotonicTime At, long Order)
{
    /// <summary>Returns whether the chunk is requested from a peer.</summary>
    public bool IsTo(NodeId peer) => Pipe?.Peer == peer;
}
