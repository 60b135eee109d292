using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The repair state of one rumor that this node lacks or has only just received: which peers have it, and when
/// it was requested.</summary>
internal struct MissingRumor
{
    private NodeId _first;
    private NodeId _second;
    private NodeId _third;
    private int _holders;

    /// <summary>The peer that got the last request, if any.</summary>
    public NodeId RequestedFrom;

    /// <summary>The peer that got the request before that, if any.</summary>
    public NodeId RequestedBefore;

    /// <summary>When a peer first mentioned it.</summary>
    public MonotonicTime FirstMentioned;

    /// <summary>When a peer last mentioned it.</summary>
    public MonotonicTime LastMentioned;

    /// <summary>When the last request was sent.</summary>
    public MonotonicTime RequestedAt;

    /// <summary>Its age, if a peer has stated it.</summary>
    public TimeSpan Age;

    /// <summary>When to send the next request; after the rumor's arrival, when to remove this entry.</summary>
    public MonotonicTime Due;

    /// <summary>The ticks of the rumor's valid entry in the priority queue, which may also contain stale
    /// entries.</summary>
    public long Queued;

    /// <summary>The number of requests.</summary>
    public int Requests;

    /// <summary>Whether the strategy requests it, so that repair waits.</summary>
    public bool IsLeftToStrategy;

    /// <summary>Whether the rumor was published before this node joined.</summary>
    public bool IsHistory;

    /// <summary>Whether the rumor is history that a peer has offered, and that later rumors wait for.</summary>
    public bool BlocksLater;

    /// <summary>Whether the next request goes to the origin, without a wait.</summary>
    public bool IsUrgent;

    /// <summary>Whether it has arrived.</summary>
    public bool HasArrived;

    /// <summary>Whether the last request got a reply.</summary>
    public bool HasReply;

    /// <summary>Gets the number of peers from which the rumor can be requested: its known holders and its
    /// origin.</summary>
    public readonly int Sources => _holders + 1;

    /// <summary>Returns whether a peer's copy is the reply to the last request.</summary>
    public readonly bool IsReplyFrom(NodeId peer) => Requests > 0 && RequestedFrom == peer && !HasReply;

    /// <summary>Records a request.</summary>
    public void AddRequest(NodeId holder, MonotonicTime now) =>
        (RequestedBefore, RequestedFrom, RequestedAt, IsUrgent) = (RequestedFrom, holder, now, false);

    /// <summary>Adds a peer that has it. Only the last three are remembered.</summary>
    public void AddHolder(NodeId holder)
    {
        if (holder != _first)
        {
            _third = holder == _second ? _third : _second;
            _second = _first;
            _first = holder;
            _holders = _third.IsNone ? (_second.IsNone ? 1 : 2) : 3;
        }
    }

    /// <summary>Removes a peer.</summary>
    public void RemoveHolder(NodeId holder)
    {
        _first = holder == _first ? default : _first;
        _second = holder == _second ? default : _second;
        _third = holder == _third ? default : _third;
        _second = _second.IsNone ? _third : _second;
        _third = _third == _second ? default : _third;
        _first = _first.IsNone ? _second : _first;
        (_second, _third) = _second == _first ? (_third, default) : (_second, _third);
        _holders = _first.IsNone ? 0 : _second.IsNone ? 1 : _third.IsNone ? 2 : 3;
    }

    /// <summary>Gets the peer for the next request, round-robin: the holders from the newest to the oldest, then the
    /// origin. A peer that sent a later rumor may lack this one, too. Slow peers come last, although they tend to be
    /// the newest holders.</summary>
    /// <param name="origin">The origin.</param>
    /// <param name="skipped">The number of peers to skip.</param>
    /// <param name="isSlow">The test for a slow peer.</param>
    public readonly NodeId ChooseSource(NodeId origin, int skipped, Predicate<NodeId>? isSlow)
    {
        if (IsUrgent)
        {
            return origin;
        }

        Span<NodeId> sources = [_first, _second, _third, default];
        sources[_holders] = origin;
        int remaining = (Requests + skipped) % Sources;
        int slow = 0;
        foreach (NodeId source in sources[..Sources])
        {
            if (isSlow?.Invoke(source) == true)
            {
                sources[slow++] = source;
            }
            else if (remaining-- == 0)
            {
                return source;
            }
        }

        return sources[remaining];
    }
}
