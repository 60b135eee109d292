using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits the memory that one node uses for large payloads, across all its groups.</summary>
/// <remarks>
/// <para>If memory were reserved chunk by chunk, several partial payloads could fill it, and none would complete. So
/// memory for the whole payload is reserved when the payload is announced.</para>
/// <para>A few announcements from one node could then reserve everything without sending any data. So the payloads that
/// one node has published or announced may reserve only half of the memory. A payload stops counting toward that half
/// when a quarter of it has arrived.</para>
/// <para>A small heap lowers the limit, but not the maximum payload size. A payload that exceeds half of the limit is
/// oversized, and counts as half of the limit. This node holds at most one oversized payload of its own and one from
/// other origins.</para>
/// </remarks>
internal sealed class TransferBudget(long limit, long? heapShare, NodeCounters counters, IEffects effects)
{
    private readonly List<Transfer> _complete = [];
    private readonly Dictionary<NodeId, long> _onCredit = [];
    private long _used;
    private long _own;
    private long _completedBytes;
    private bool _hasForeignOversized;

    /// <summary>Gets or sets when a chunk last arrived in any group; null if none has arrived.</summary>
    public MonotonicTime? LastChunk { get; set; }

    /// <summary>Gets the limit in bytes.</summary>
    public long Limit { get; } = Math.Min(limit, heapShare ?? limit);

    /// <summary>Gets the maximum size of a payload.</summary>
    public long PayloadLimit => limit / 2;

    /// <summary>
    /// Reserves memory, and evicts the oldest retained payloads if necessary. This node's own publications get at most
    /// half of the memory, so that nodes that publish concurrently can still receive each other's payloads.
    /// </summary>
    /// <returns>False if there is not enough memory.</returns>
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

            Transfer? oldest =
                _complete.Find(transfer => (transfer.IsOwn || !isOwnShareFull) && CanEvict(transfer, now));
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
    /// <returns>False if there is currently not enough memory.</returns>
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
        if (transfer.Chunks.HasFullBuffer)
        {
            EndCredit(transfer);
        }
    }

    /// <summary>Retains a complete payload for other members until its memory is needed.</summary>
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

    private bool CanEvict(Transfer transfer, MonotonicTime now)
    {
        if (IsSpare(transfer))
        {
            return true;
        }

        // A member on a slow link may not have requested this payload yet.
        bool isAwaited = transfer.PublishedTo is not null && transfer.Owner.IsFetchedBy(count: 1, transfer, now);
        return !isAwaited && now >= transfer.NeededUntil && transfer.Owner.Retained.IsDispensable(transfer, now);
    }

    /// <summary>
    /// Returns whether no member depends on this copy. A member that lags behind this node by an eighth of the memory
    /// limit fetches from the origin instead, which retains a payload until all members have it.
    /// </summary>
    private bool IsSpare(Transfer transfer) => transfer.IsOwn
        ? transfer.Owner.IsAcknowledged(transfer)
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
