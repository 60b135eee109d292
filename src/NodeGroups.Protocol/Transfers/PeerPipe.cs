using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The chunk requests to one peer. Their number is limited, so that chunks do not delay its other
/// messages.</summary>
internal sealed class PeerPipe(NodeId peer)
{
    private int _answersDue;
    private MonotonicTime _busySince;

    /// <summary>Gets the peer.</summary>
    public NodeId Peer { get; } = peer;

    /// <summary>Gets the number of requested chunks that have not arrived.</summary>
    public int Outstanding { get; private set; }

    /// <summary>Gets or sets a value indicating whether a payload may be waiting for room here.</summary>
    public bool IsWanted { get; set; }

    /// <summary>Gets the order of the last request.</summary>
    public long LastOrder { get; private set; }

    /// <summary>Gets the highest order of the requests that were answered.</summary>
    public long Answered { get; private set; }

    /// <summary>Gets when the peer last sent a chunk or an answer.</summary>
    public MonotonicTime LastMessage { get; private set; }

    /// <summary>Gets when the peer last sent a chunk.</summary>
    public MonotonicTime LastChunk { get; private set; }

    /// <summary>Gets or sets the time until which it gets no requests, because it did not answer.</summary>
    public MonotonicTime SilentUntil { get; set; }

    /// <summary>Gets or sets whether a request to it has taken a detour, and it has sent nothing since.</summary>
    public bool IsBypassed { get; set; }

    /// <summary>Gets since when requests are outstanding and the peer sent neither chunks nor answers.</summary>
    public MonotonicTime SilentSince => MonotonicTime.Max(_busySince, LastMessage);

    /// <summary>Gets when it was last queried whether it is running.</summary>
    public MonotonicTime Queried { get; private set; }

    /// <summary>Gets a value indicating whether nothing has arrived since the last query.</summary>
    public bool IsQueried => Queried > SilentSince;

    /// <summary>Gets a value indicating whether the next digest answers a query. Chunks can arrive before it.</summary>
    public bool IsAnswerDue => _answersDue > 0;

    /// <summary>Gets the number of answers since the last chunk.</summary>
    public int Answers { get; private set; }

    /// <summary>Gets or sets the time until which other members replace it in the stripes' trees, because it did not
    /// answer a query.</summary>
    public MonotonicTime AbsentUntil { get; set; }

    /// <summary>Counts a request.</summary>
    public ChunkRequest Request(MonotonicTime now)
    {
        _busySince = Outstanding++ == 0 ? now : _busySince;
        return new ChunkRequest(this, now, ++LastOrder);
    }

    /// <summary>Repeats a request. It keeps its time, so that a peer which never delivers is still given up.</summary>
    public ChunkRequest Repeat(in ChunkRequest request) => request with { Order = ++LastOrder };

    /// <summary>Ends a request: the chunk has arrived, or is no longer expected from here.</summary>
    public void Release() => Outstanding--;

    /// <summary>Records a query whether the peer is running.</summary>
    public void OnQueried(MonotonicTime now) => Queried = now;

    /// <summary>Records that a digest will answer a query of any kind.</summary>
    public void ExpectAnswer() => _answersDue++;

    /// <summary>Records any chunk or digest from the peer.</summary>
    public void OnReceived(bool isChunk, MonotonicTime now)
    {
        LastMessage = now;
        IsBypassed = false;
        AbsentUntil = MonotonicTime.Zero;
        _answersDue -= !isChunk && IsAnswerDue ? 1 : 0;
        Answers = isChunk ? 0 : Math.Min(Answers + 1, 8);
    }

    /// <summary>Records a chunk from the peer, and the order of the request that it answers; 0 if none.</summary>
    public void OnChunk(MonotonicTime now, long order)
    {
        LastChunk = now;
        SilentUntil = MonotonicTime.Zero;
        Answered = Math.Max(Answered, order);
    }
}
