using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits the memory of the rumors' <see cref="TraceHeaders"/>, on a node with a small heap. Beyond the limit,
/// the oldest rumors lose their headers.</summary>
/// <remarks>All queues of a rumor share its <see cref="PublishedTrace"/>, so this one limit covers them. They do not
/// count the headers themselves, because baggage must never displace a message.</remarks>
internal sealed class HeaderBudget(long limit)
{
    private readonly Queue<(PublishedTrace Trace, int Bytes)> _traces = new();
    private long _used;

    public void Add(PublishedTrace? trace)
    {
        if (trace?.Headers is not { } headers)
        {
            return;
        }

        _traces.Enqueue((trace, headers.HeldBytes));
        _used += headers.HeldBytes;
        while (_used > limit)
        {
            (PublishedTrace oldest, int bytes) = _traces.Dequeue();
            oldest.OmitHeaders();
            _used -= bytes;
        }
    }
}
