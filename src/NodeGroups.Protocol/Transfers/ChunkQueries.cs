using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Matches the chunk lists that one peer sends for one large payload to the requests that caused them.
/// </summary>
/// <remarks>
/// <para>A peer replies with the list of its chunks to two kinds of request. One is a query, which requests the
/// nonexistent chunk after the last. The other is a request for strays, the chunks that the trees did not
/// deliver.</para>
/// <para>A list does not identify its request, so lists are matched in order. After a lost message, lists are matched
/// to requests that are too early. That is safe, but reveals fewer lost chunks. The next chunk that arrives corrects
/// the matching.</para>
/// </remarks>
internal sealed class ChunkQueries
{
    private const int UnansweredLimit = 16;
    private readonly Queue<(long LastRequest, bool IsQuery)> _unanswered = new();

    /// <summary>Gets when the last query was sent.</summary>
    public MonotonicTime Sent { get; private set; }

    /// <summary>Gets the number of queries sent since a chunk of the payload last arrived.</summary>
    public int InARow { get; private set; }

    /// <summary>Gets a value indicating whether a request still awaits its list.</summary>
    public bool IsListDue => _unanswered.Count > 0;

    /// <summary>Records a query.</summary>
    /// <param name="lastRequest">The <see cref="ChunkRequest.Order"/> of the last chunk request to the peer.</param>
    /// <param name="lastProgress">When a chunk of the payload last arrived.</param>
    /// <param name="now">The present time.</param>
    public void OnQuery(long lastRequest, MonotonicTime lastProgress, MonotonicTime now)
    {
        Expect(lastRequest, isQuery: true);
        InARow = lastProgress > Sent ? 1 : InARow + 1;
        Sent = now;
    }

    /// <summary>Records a request for strays, with the number of the last chunk request before it.</summary>
    public void OnStraysRequested(long lastRequest) => Expect(lastRequest, isQuery: false);

    /// <summary>
    /// Records the reply to a chunk request. The lists for all earlier requests have then arrived or are lost.
    /// </summary>
    public void OnChunk(long order)
    {
        while (_unanswered.TryPeek(out (long LastRequest, bool IsQuery) pull) && pull.LastRequest < order)
        {
            _unanswered.Dequeue();
        }
    }

    /// <summary>Records a list of chunks from the peer.</summary>
    /// <returns>The number of the last chunk request before the matching query; null if the list matches no
    /// query.</returns>
    public long? OnList() =>
        _unanswered.TryDequeue(out (long LastRequest, bool IsQuery) pull) && pull.IsQuery ? pull.LastRequest : null;

    private void Expect(long lastRequest, bool isQuery)
    {
        if (_unanswered.Count == UnansweredLimit)
        {
            _unanswered.Dequeue();
        }

        _unanswered.Enqueue((lastRequest, isQuery));
    }
}
