using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The receipts that one origin has requested, and that this node cannot give yet.</summary>
internal sealed class OwedReceipts
{
    /// <summary>An origin awaits far fewer. If the oldest is forgotten, the next one answers it, too.</summary>
    private const int Limit = 64;

    private readonly Queue<ulong> _owed = new();
    private ulong _complete;

    /// <summary>Gets the time of the latest request.</summary>
    public MonotonicTime RequestedAt { get; private set; }

    /// <summary>Gets the highest number that a request has named.</summary>
    public ulong Highest { get; private set; }

    /// <summary>Gets the number after which the origin keeps its rumors for this node, as of the latest
    /// request.</summary>
    public ulong KeptAfter { get; private set; }

    /// <summary>Adds a request.</summary>
    public void Add(ReceiptRequest request, MonotonicTime now)
    {
        RequestedAt = now;
        KeptAfter = request.After;
        Highest = Math.Max(Highest, request.Last);
        _complete = Math.Max(_complete, request.After);
        if (_owed.Count == Limit)
        {
            _owed.Dequeue();
        }

        _owed.Enqueue(request.Last);
    }

    /// <summary>Removes the requests whose rumors have all arrived or are lost.</summary>
    /// <returns>The number for one receipt that answers them; null if there are none.</returns>
    public ulong? Take(OriginWindow window)
    {
        int before = _owed.Count;
        _complete = Math.Max(_complete, window.Floor);
        while (before > 0 && window.Knows(_complete + 1))
        {
            _complete++;
        }

        while (_owed.TryPeek(out ulong last) && last <= _complete)
        {
            _owed.Dequeue();
        }

        return _owed.Count < before ? _complete : null;
    }
}
