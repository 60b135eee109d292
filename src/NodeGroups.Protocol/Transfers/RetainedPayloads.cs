using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Retains a group's complete large payloads so that other members can fetch them: for the retention time, and
/// longer while members still need them. The <see cref="TransferBudget"/> can evict them earlier.</summary>
internal sealed class RetainedPayloads(
    ITransferGroup group, MachineSettings settings, NodeCounters counters, PayloadWindow window, PayloadAcks acks)
{
    private readonly GossipSettings _settings = settings.Gossip;
    private readonly List<Transfer> _payloads = []; // the oldest first

    /// <summary>
    /// The origins whose payloads members have recently requested. Members fetch in order, so they may still need the
    /// later payloads of those origins.
    /// </summary>
    private readonly RecentPeers _requestedOrigins = new(settings.Gossip.Large.StallTimeout);

    public void Add(Transfer transfer, MonotonicTime now)
    {
        transfer.Completed = now;
        _payloads.Add(transfer);
    }

    public void Remove(Transfer transfer) => _payloads.Remove(transfer);

    /// <summary>Records a member's request for chunks of a payload, which may be incomplete or unknown here.</summary>
    public void OnPull(NodeId member, NodeId origin, Transfer? transfer, MonotonicTime now)
    {
        // The member may still be trying to complete an earlier payload that this node has already removed.
        if (transfer is not null || _payloads.Exists(kept => kept.Rumor.Origin == origin))
        {
            _requestedOrigins.Record(origin, now);
        }

        if (transfer is { IsComplete: true }
            && ChunkDelayDetector.IsLate(now - transfer.LastProgress, settings.Membership))
        {
            counters.Network.LateChunks.Record(member, now);
        }
    }

    /// <summary>Acknowledges the retained payloads of origins that have just joined the view.</summary>
    public void OnViewChanged(GroupViewChange change)
    {
        foreach (Transfer transfer in _payloads)
        {
            if (!transfer.IsOwn && change.Joined.Any(member => member.Id == transfer.Rumor.Origin))
            {
                acks.Send(transfer);
            }
        }
    }

    /// <summary>
    /// Returns whether a payload may be removed to free memory, because other members have it or are not fetching it.
    /// </summary>
    public bool IsDispensable(Transfer transfer, MonotonicTime now) =>
        transfer.IsSeeded || group.Members.PeerCount == 0
        || now - transfer.LastProgress >= _settings.Large.StallTimeout;

    /// <summary>
    /// Returns whether any of this node's payloads up to a sequence number has a chunk that members need and that was
    /// never sent.
    /// </summary>
    public bool HasUnsentChunks(ulong last, MonotonicTime now) =>
        _payloads.Exists(transfer => transfer.Rumor.Sequence <= last && !IsDispensable(transfer, now));

    /// <summary>
    /// Returns until when members may need this node's payloads up to a sequence number, if no more requests arrive.
    /// Every member counts, because the members that have acknowledged may leave together with this node.
    /// </summary>
    public MonotonicTime FindNeededUntil(ulong last)
    {
        MonotonicTime needed = MonotonicTime.Zero;
        MonotonicTime latest = MonotonicTime.Zero;
        foreach (Transfer transfer in _payloads.Where(one => one.IsOwn && one.Rumor.Sequence <= last))
        {
            // On a slow link, a description waits behind the chunks of earlier payloads.
            latest = MonotonicTime.Max(latest, transfer.NeededUntil);
            if (group.Members.PeerCount > 0 && !acks.AreComplete(transfer, excusesSilent: false))
            {
                needed = latest;
            }
        }

        return needed;
    }

    /// <summary>Removes the expired payloads, and returns the time of the next check.</summary>
    public MonotonicTime Expire(MonotonicTime now)
    {
        MonotonicTime next = MonotonicTime.Never;
        for (int i = 0; i < _payloads.Count;)
        {
            Transfer transfer = _payloads[i];
            if (now - transfer.Completed < _settings.Retention)
            {
                return MonotonicTime.Min(next, transfer.Completed + _settings.Retention);
            }

            if (IsStillFetched(transfer, now))
            {
                next = now + Transfer.OriginRetention;
                i++;
            }
            else
            {
                transfer.Owner.Forget(transfer);
            }
        }

        return next;
    }

    /// <summary>
    /// Returns whether to keep a payload beyond the retention time. Members on slow links may still be fetching it from
    /// the origin, or from any holder if the origin is gone.
    /// </summary>
    private bool IsStillFetched(Transfer transfer, MonotonicTime now)
    {
        TimeSpan idle = now - MonotonicTime.Max(transfer.Completed, window.LastPull);
        bool replacesOrigin = !transfer.Owner.IsOriginMember(transfer) && _requestedOrigins.Contains(transfer.Rumor.Origin, now);
        return now < transfer.NeededUntil || replacesOrigin
            || (idle / OriginLag.TimeoutFactor < _settings.Retention && acks.IsUnacknowledged(transfer));
    }
}
