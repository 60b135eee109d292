using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The memory for large payloads of one node, over all of its groups.</summary>
/// <remarks>
/// Memory is reserved for the whole payload when it is announced: otherwise several would fill it in part, and none
/// would be completed. So that a few announcements of one node cannot reserve everything, payloads that it has
/// published or announced get at most half of the memory together, until a quarter of each has arrived.
/// <para>A small heap lowers the limit, but not the size of the largest payload. One of more than half of the limit is
/// oversized: it counts as half, and this node holds only one of its own and one of other origins at a time.</para>
/// </remarks>
internal sealed class TransferBudget(long limit, long? heapShare, NodeCounters counters, IEffects effects)
{
    private readonly List<Transfer> _complete = [];
    private readonly Dictionary<NodeId, long> _onCredit = [];
    private long _used;
    private long _own;
    private long _completedBytes;
    private bool _hasForeignOversized;

    /// <summary>Gets or sets when a chunk has last arrived in any group; null if none has.</summary>
    public MonotonicTime? LastChunk { get; set; }

    /// <summary>Gets the limit in bytes.</summary>
    public long Limit { get; } = Math.Min(limit, heapShare ?? limit);

    /// <summary>Gets the size of the largest payload.</summary>
    public long PayloadLimit => limit / 2;

    /// <summary>
    /// Reserves memory, for which the oldest payloads kept for others are removed. This node's own publications get at
    /// most half of it, so that nodes that publish at the same time can still receive each other's payloads.
    /// </summary>
    /// <returns>False if there is not enough.</returns>
    public bool TryReserve(long bytes, bool isOwn, MonotonicTime now)
    {
        while (true)
        {
            bool isOwnShareFull = isOwn && (Limit / 2) - _own < ChargeOf(bytes);
            bool isSecondOversized = _hasForeignOversized && IsForeignOversized(bytes, isOwn);
            if (!isOwnShareFull && !isSecondOversized && Limit - _used >= ChargeOf(bytes))
            {
                Use(bytes, isOwn);
                return true;
            }

            Transfer? oldest = _complete.Find(transfer => (transfer.IsOwn || !isOwnShareFull) && CanGo(transfer, now));
            if (oldest is null)
            {
                return false;
            }

            oldest.Owner.Forget(oldest);
            if (Limit < limit)
            {
                effects.WarnOfSmallHeap();
            }
        }
    }

    /// <summary>Reserves memory for an announced payload.</summary>
    /// <returns>False if there is not enough at present.</returns>
    public bool TryReserve(Transfer transfer, MonotonicTime now)
    {
        long bytes = transfer.Description.TotalBytes;
        long mostOnCredit = Math.Max(
            _onCredit.GetValueOrDefault(transfer.Rumor.Origin), _onCredit.GetValueOrDefault(transfer.Announcer.Id));
        if (mostOnCredit + ChargeOf(bytes) > Limit / 2 || !TryReserve(bytes, isOwn: false, now))
        {
            return false;
        }

        transfer.IsOnCredit = true;
        AddCredit(transfer, bytes);
        return true;
    }

    /// <summary>Records that a chunk of an announced payload has arrived.</summary>
    public void OnProgress(Transfer transfer)
    {
        if (transfer.Chunks.IsGrown)
        {
            EndCredit(transfer);
        }
    }

    /// <summary>Keeps a complete payload for others until its memory is needed.</summary>
    public void Keep(Transfer transfer)
    {
        transfer.CompletedBytes = _completedBytes += transfer.Description.TotalBytes;
        _complete.Add(transfer);
    }

    /// <summary>Releases the memory of a payload.</summary>
    public void Release(Transfer transfer)
    {
        _complete.Remove(transfer);
        EndCredit(transfer);
        Use(-transfer.Description.TotalBytes, transfer.IsOwn);
    }

    /// <summary>Releases the memory that was reserved for a publication that has failed.</summary>
    public void ReleaseOwn(long bytes) => Use(-bytes, isOwn: true);

    private void EndCredit(Transfer transfer)
    {
        if (transfer.IsOnCredit)
        {
            transfer.IsOnCredit = false;
            AddCredit(transfer, -transfer.Description.TotalBytes);
        }
    }

    private void AddCredit(Transfer transfer, long bytes)
    {
        AddCredit(transfer.Rumor.Origin, bytes);
        if (transfer.Announcer.Id != transfer.Rumor.Origin)
        {
            AddCredit(transfer.Announcer.Id, bytes);
        }
    }

    private void AddCredit(NodeId node, long bytes)
    {
        long sum = _onCredit.GetValueOrDefault(node) + ChargeOf(bytes);
        if (sum == 0)
        {
            _onCredit.Remove(node);
        }
        else
        {
            _onCredit[node] = sum;
        }
    }

    private bool CanGo(Transfer transfer, MonotonicTime now)
    {
        if (IsSpare(transfer))
        {
            return true;
        }

        // A member on a slow link may not have asked for this one yet.
        bool isAwaited = transfer.PublishedTo is not null && transfer.Owner.IsFetchedBy(count: 1, transfer, now);
        return !isAwaited && now >= transfer.NeededUntil && transfer.Owner.Kept.IsDispensable(transfer, now);
    }

    /// <summary>Returns whether nobody depends on this copy. A member that is an eighth of the memory behind this node
    /// fetches from the origin, which keeps a payload until all have it.</summary>
    private bool IsSpare(Transfer transfer) => transfer.IsOwn
        ? transfer.Owner.IsConfirmed(transfer)
        : _completedBytes - transfer.CompletedBytes >= Limit / 8 && transfer.Owner.IsOriginMember(transfer);

    private long ChargeOf(long bytes) => Math.Clamp(bytes, -Limit / 2, Limit / 2);

    private bool IsForeignOversized(long bytes, bool isOwn) => !isOwn && ChargeOf(bytes) != bytes;

    private void Use(long bytes, bool isOwn)
    {
        _used += ChargeOf(bytes);
        _own += isOwn ? ChargeOf(bytes) : 0;
        counters.LargeBytesHeld += bytes;
        if (IsForeignOversized(bytes, isOwn))
        {
            _hasForeignOversized = bytes > 0;
        }
    }
}
