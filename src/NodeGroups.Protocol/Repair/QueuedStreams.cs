using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The origins whose streams fill the links and still advance here. What is missing of them stands in a queue,
/// which the answer to a request would only lengthen.</summary>
internal sealed class QueuedStreams
{
    /// <summary>For how long a stream may stand still: twice what its publisher lets queue.</summary>
    private static readonly TimeSpan s_stallTime = TimeSpan.FromMilliseconds(400);

    /// <summary>A forwarder that trickles must not hold up its children for as long as its backlog lasts.</summary>
    private static readonly TimeSpan s_longestQueue = TimeSpan.FromSeconds(1.5);

    /// <summary>After this time without progress, a rumor starts a new stream, although it has overtaken
    /// others.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeId, MonotonicTime> _advancedAt = [];

    /// <summary>Records rumors of such a stream that have arrived without a request.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="isInOrder">Whether no earlier rumor is missing.</param>
    /// <param name="now">The time.</param>
    public void OnArrived(NodeId origin, bool isInOrder, MonotonicTime now)
    {
        bool isNew = !_advancedAt.TryGetValue(origin, out MonotonicTime last) || now - last > s_memory;
        if (isNew)
        {
            ForgetOld(now);
        }

        if (isNew || isInOrder)
        {
            _advancedAt[origin] = now;
        }
    }

    /// <summary>Returns the earliest time at which to request a missing rumor of an origin.</summary>
    public MonotonicTime OverdueAt(NodeId origin, MonotonicTime missingSince) =>
        _advancedAt.TryGetValue(origin, out MonotonicTime last)
            ? MonotonicTime.Min(last + s_stallTime, missingSince + s_longestQueue)
            : missingSince;

    private void ForgetOld(MonotonicTime now)
    {
        foreach ((NodeId origin, MonotonicTime last) in _advancedAt)
        {
            if (now - last > s_memory)
            {
                _advancedAt.Remove(origin);
            }
        }
    }
}
