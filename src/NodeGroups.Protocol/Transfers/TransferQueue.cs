namespace NodeGroups.Gossip;

/// <summary>
/// Orders incoming large payloads for fetching: by arrival, except that the payloads of one origin are in the order of
/// their sequence numbers.
/// </summary>
internal sealed class TransferQueue
{
    private readonly List<Transfer> _transfers = [];
    private readonly Dictionary<NodeId, Transfer> _firsts = [];

    public int Count => _transfers.Count;

    public Transfer this[int index] => _transfers[index];

    /// <summary>Returns the origin's payload with the lowest sequence number; null if the queue has none.</summary>
    public Transfer? FirstOf(NodeId origin) => _firsts.GetValueOrDefault(origin);

    /// <summary>Returns whether the queue has no payload of the same origin with a lower number.</summary>
    public bool IsFirstOfOrigin(Transfer transfer) =>
        !_firsts.TryGetValue(transfer.Rumor.Origin, out Transfer? first)
        || first.Rumor.Sequence >= transfer.Rumor.Sequence;

    /// <summary>
    /// Adds a payload at the end, or before the payloads of its origin that have higher sequence numbers.
    /// </summary>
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

    public void Clear()
    {
        _transfers.Clear();
        _firsts.Clear();
    }
}
