using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Tracks the acknowledgements that one origin has requested from this node, and decides when to send
/// them.</summary>
/// <remarks>
/// A request is acknowledged when all its rumors have arrived or are lost. But a member that is slow, or waits for a
/// repair, must not seem silent. So this node also acknowledges its progress so far in two cases: when a request is
/// repeated, and while much data arrives. The next request may be queued behind that data.
/// </remarks>
internal sealed class PendingAcks
{
    /// <summary>The most pending requests. If the oldest is dropped, the next acknowledgement covers it.</summary>
    private const int Limit = 64;

    /// <summary>The share of the retention that triggers an unrequested acknowledgement: 8 small rumors, or 16 KiB.
    /// With a larger share, a member on a low-bandwidth link would seem silent.</summary>
    private const double ProgressShare = 1.0 / 2048;

    private readonly Queue<ulong> _pending = new();
    private ulong _complete;
    private ulong _highest;
    private double _arrived;
    private MonotonicTime _sentAt;
    private bool _isProgressDue;

    /// <summary>Whether the origin's first request has left out earlier rumors.</summary>
    private bool _hasJoinedRunningStream;

    /// <summary>Gets the time of the latest request; null before the first.</summary>
    public MonotonicTime? RequestedAt { get; private set; }

    public void Add(ReceiptRequest request, MonotonicTime now)
    {
        _hasJoinedRunningStream |= RequestedAt is null && request.After > RemovedGroups.BaseOf(request.After + 1);
        RequestedAt = now;
        _isProgressDue |= request.Last == _highest;
        _highest = Math.Max(_highest, request.Last);
        _complete = Math.Max(_complete, request.After);
        if (_pending.Count == Limit)
        {
            _pending.Dequeue();
        }

        _pending.Enqueue(request.Last);
    }

    /// <summary>Counts rumors or chunks of the origin that have arrived.</summary>
    public void OnArrived(double share, MonotonicTime now)
    {
        _arrived += share;
        _isProgressDue |= _arrived >= ProgressShare && now - _sentAt >= MemberWindow.QueueDelay;
    }

    /// <summary>Removes the requests whose rumors have all arrived or are lost.</summary>
    /// <param name="window">The rumors that have arrived or are lost.</param>
    /// <param name="limit">The highest number to acknowledge.</param>
    /// <param name="now">The time.</param>
    /// <returns>The sequence number to acknowledge; null if no acknowledgement is due.</returns>
    public ulong? Take(OriginWindow window, ulong limit, MonotonicTime now)
    {
        if (_pending.Count == 0 && !_isProgressDue)
        {
            return null;
        }

        // The origin must not wait while a joining node fetches history. But if the origin's requests start at its
        // first rumor, there is no history: a later rumor has only overtaken the first.
        ulong history = _hasJoinedRunningStream ? window.CountFrom - 1 : 0;
        _complete = Math.Max(_complete, Math.Max(window.Watermark, history));
        while (window.Knows(_complete + 1))
        {
            _complete++;
        }

        ulong acked = Math.Min(_complete, limit);
        bool isDue = _isProgressDue;
        while (_pending.TryPeek(out ulong last) && last <= acked)
        {
            _pending.Dequeue();
            isDue = true;
        }

        // Sequence numbers start at 1, so 0 would acknowledge nothing.
        if (!isDue || acked == 0)
        {
            return null;
        }

        (_arrived, _sentAt, _isProgressDue) = (0, now, false);
        return acked;
    }
}
