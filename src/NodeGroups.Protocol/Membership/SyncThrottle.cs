namespace NodeGroups.Protocol.Membership;

/// <summary>Limits how many requests for the member table are answered per interval, so that a seed node has time for
/// its probes while many nodes join. Further requests are queued.</summary>
internal sealed class SyncThrottle(MembershipSettings settings)
{
    /// <summary>The maximum number of waiting requests. Further ones are dropped, and their senders repeat
    /// them.</summary>
    public const int WaitingLimit = 4096;

    private readonly Queue<Peer> _waiting = [];
    private readonly HashSet<Peer> _known = [];
    private MonotonicTime _windowEnd = MonotonicTime.Zero;
    private int _served;

    /// <summary>When <see cref="TakeNext"/> has a request next.</summary>
    public MonotonicTime NextDeadline => _waiting.Count == 0 ? MonotonicTime.Never : _windowEnd;

    /// <summary>Handles a request.</summary>
    /// <returns>Whether to answer it now; otherwise it waits, or was dropped.</returns>
    public bool TryServe(in Peer from, MonotonicTime now)
    {
        if (TryServeAtOnce(now))
        {
            return true;
        }

        if (_waiting.Count < WaitingLimit && _known.Add(from))
        {
            _waiting.Enqueue(from);
        }

        return false;
    }

    /// <summary>Counts a request if it may be answered now.</summary>
    public bool TryServeAtOnce(MonotonicTime now) => _waiting.Count == 0 && TryCount(now);

    /// <summary>Takes the oldest waiting request if it may be answered now.</summary>
    public Peer? TakeNext(MonotonicTime now)
    {
        if (_waiting.Count == 0 || !TryCount(now))
        {
            return null;
        }

        Peer next = _waiting.Dequeue();
        _known.Remove(next);
        return next;
    }

    private bool TryCount(MonotonicTime now)
    {
        if (now >= _windowEnd)
        {
            _windowEnd = now + settings.GossipInterval;
            _served = 0;
        }

        if (_served >= settings.SyncsServedLimit)
        {
            return false;
        }

        _served++;
        return true;
    }
}
