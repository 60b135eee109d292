namespace NodeGroups.Gossip;

/// <summary>Incoming payloads in the order of their turns: the oldest first, and those of one origin by their
/// numbers.</summary>
internal sealed class TransferQueue
{
    private readonly List<Transfer> _transfers = [];
    private readonly Dictionary<NodeId, Transfer> _firsts = [];

    /// <summary>Gets the number of payloads.</summary>
    public int Count => _transfers.Count;

    /// <summary>Gets the payload at a place.</summary>
    public Transfer this[int index] => _transfers[index];

    /// <summary>Returns the payload of an origin with the lowest number; null if it has none here.</summary>
    public Transfer? FirstOf(NodeId origin) => _firsts.GetValueOrDefault(origin);

    /// <summary>Returns whether the queue has no payload of the same origin with a lower number.</summary>
    public bool IsFirstOfOrigin(Transfer transfer) =>
        !_firsts.TryGetValue(transfer.Rumor.Origin, out Transfer? first)
        || first.Rumor.Sequence >= transfer.Rumor.Sequence;

    /// <summary>Adds a payload at the end, or before those of its origin with higher numbers.</summary>
    public void Add(Transfer transfer)
    {
        (NodeId origin, ulong sequence) = transfer.Key;
        int later = _transfers.FindIndex(other => other.Rumor.Origin == origin && other.Rumor.Sequence > sequence);
        _transfers.Insert(later < 0 ? _transfers.Count : later, transfer);
        if (IsFirstOfOrigin(transfer))
        {
            _firsts[origin] = transfer;
        }
    }

    /// <summary>Removes a payload, if it is here.</summary>
    public void Remove(Transfer transfer)
    {
        NodeId origin = transfer.Rumor.Origin;
        if (!_transfers.Remove(transfer) || _firsts[origin] != transfer)
        {
            return;
        }

        _firsts.Remove(origin);
        if (_transfers.Find(other => other.Rumor.Origin == origin) is { } next)
        {
            _firsts.Add(origin, next);
        }
    }

    /// <summary>Removes all payloads.</summary>
    public void Clear()
    {
        _transfers.Clear();
        _firsts.Clear();
    }
}
