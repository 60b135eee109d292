using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Tracks the outstanding requests for chunks of large payloads to one peer, and whether that peer responds. The number
/// of requests is limited, so that chunks do not delay the peer's other messages.
/// </summary>
internal sealed class PeerChunkPipeline(NodeId peer)
{
    private int _repliesDue;
    private MonotonicTime _busySince;

    public NodeId Peer { get; } = peer;

    /// <summary>Gets the number of requested chunks that have not arrived.</summary>
    public int Outstanding { get; private set; }

    /// <summary>
    /// Gets or sets a value indicating whether a payload may be waiting for capacity in this pipeline.
    /// </summary>
    public bool IsWanted { get; set; }

    /// <summary>Gets the sequence number of the last request.</summary>
    public long LastOrder { get; private set; }

    /// <summary>Gets the highest sequence number of a request whose chunk has arrived.</summary>
    public long LastDeliveredOrder { get; private set; }

    /// <summary>Gets when a chunk or a digest (a list of chunks) last arrived from the peer.</summary>
    public MonotonicTime LastMessage { get; private set; }

    /// <summary>Gets when the peer last sent a chunk.</summary>
    public MonotonicTime LastChunk { get; private set; }

    /// <summary>
    /// Gets or sets the time until which the peer gets no requests, because it failed to deliver a chunk.
    /// </summary>
    public MonotonicTime SilentUntil { get; set; }

    /// <summary>
    /// Gets or sets whether a request was redirected to another member, and this peer has sent nothing since.
    /// </summary>
    public bool IsBypassed { get; set; }

    /// <summary>
    /// Gets the time since which requests have been outstanding without any chunk or digest from the peer.
    /// </summary>
    public MonotonicTime SilentSince => MonotonicTime.Max(_busySince, LastMessage);

    /// <summary>Gets when the last liveness query was sent to the peer.</summary>
    public MonotonicTime QueriedAt { get; private set; }

    /// <summary>Gets a value indicating whether nothing has arrived since the last query.</summary>
    public bool IsQueried => QueriedAt > SilentSince;

    /// <summary>
    /// Gets a value indicating whether the next digest is the reply to a query. Chunks can arrive before it.
    /// </summary>
    public bool IsReplyDue => _repliesDue > 0;

    /// <summary>Gets the number of digests since the last chunk, up to 8.</summary>
    public int RepliesSinceChunk { get; private set; }

    /// <summary>
    /// Gets or sets the time until which other members replace the peer in the stripes' trees, because it did not reply
    /// to a query.
    /// </summary>
    public MonotonicTime AbsentUntil { get; set; }

    /// <summary>Counts a request.</summary>
    public ChunkRequest Request(MonotonicTime now)
    {
        _busySince = Outstanding++ == 0 ? now : _busySince;
        return new ChunkRequest(this, now, ++LastOrder);
    }

    /// <summary>
    /// Renumbers a repeated request. The request keeps its time, so that a peer that never delivers still times out.
    /// </summary>
    public ChunkRequest Repeat(in ChunkRequest request) => request with { Order = ++LastOrder };

    /// <summary>Ends a request, because its chunk has arrived or is no longer expected from this peer.</summary>
    public void Release() => Outstanding--;

    /// <summary>Records a liveness query.</summary>
    public void OnQueried(MonotonicTime now) => QueriedAt = now;

    /// <summary>Records that a digest is expected in reply to a query of any kind.</summary>
    public void ExpectReply() => _repliesDue++;

    /// <summary>Records any chunk or digest from the peer.</summary>
    public void OnReceived(bool isChunk, MonotonicTime now)
    {
        LastMessage = now;
        IsBypassed = false;
        AbsentUntil = MonotonicTime.Zero;
        _repliesDue -= !isChunk && IsReplyDue ? 1 : 0;
        RepliesSinceChunk = isChunk ? 0 : Math.Min(RepliesSinceChunk + 1, 8);
    }

    /// <summary>Records a chunk from the peer, with the sequence number of its request; 0 if there was none.</summary>
    public void OnChunk(MonotonicTime now, long order)
    {
        LastChunk = now;
        SilentUntil = MonotonicTime.Zero;
        LastDeliveredOrder = Math.Max(LastDeliveredOrder, order);
    }
}
