using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The complete payloads of one group, and for how long other members may still need them.</summary>
internal sealed class KeptPayloads(
    ITransferGroup group, MachineSettings settings, NodeCounters counters, PayloadWindow window, PayloadReceipts receipts)
{
    private readonly GossipSettings _settings = settings.Gossip;
    private readonly List<Transfer> _payloads = []; // the oldest first

    /// <summary>The origins of the payloads for which members have lately asked. They ask for later ones only after those.</summary>
    private readonly RecentPeers _askedOrigins = new(settings.Gossip.Large.StallTimeout);

    public void Add(Transfer transfer, MonotonicTime now)
    {
        transfer.Completed = now;
        _payloads.Add(transfer);
    }

    public void Remove(Transfer transfer) => _payloads.Remove(transfer);

    /// <summary>Records a member's request for chunks of a payload, which may be incomplete or unknown here.</summary>
    public void OnPull(NodeId member, NodeId origin, Transfer? transfer, MonotonicTime now)
    {
        // A member may still try to complete an earlier payload that this node has given up.
        if (transfer is not null || _payloads.Exists(kept => kept.Rumor.Origin == origin))
        {
            _askedOrigins.Mark(origin, now);
        }

        if (transfer is { IsComplete: true } && LateChunks.IsLate(now - transfer.LastProgress, settings.Membership))
        {
            counters.Network.LateChunks.Record(member, now);
        }
    }

    /// <summary>Confirms payloads to the origins that were not in the former view.</summary>
    public void OnViewChanged(GroupViewChange change)
    {
        foreach (Transfer transfer in _payloads)
        {
            if (!transfer.IsOwn && change.Joined.Any(member => member.Id == transfer.Rumor.Origin))
            {
                receipts.Send(transfer);
            }
        }
    }

    /// <summary>Returns whether a payload may be removed when memory is needed: others have it, or do not fetch it.</summary>
    public bool IsDispensable(Transfer transfer, MonotonicTime now) =>
        transfer.IsSeeded || group.Members.PeerCount == 0
        || now - transfer.LastProgress >= _settings.Large.StallTimeout;

    /// <summary>Returns whether this node has the only copy of a chunk that members should get, in its payloads up to a
    /// number.</summary>
    public bool HasUnsentChunks(ulong last, MonotonicTime now) =>
        _payloads.Exists(transfer => transfer.Rumor.Sequence <= last && !IsDispensable(transfer, now));

    /// <summary>Returns until when members may still need the own payloads up to a number, unless they request more.
    /// Each member counts, because those that have confirmed may leave together with this node.</summary>
    public MonotonicTime FindNeededUntil(ulong last)
    {
        MonotonicTime needed = MonotonicTime.Zero;
        MonotonicTime latest = MonotonicTime.Zero;
        foreach (Transfer transfer in _payloads.Where(one => one.IsOwn && one.Rumor.Sequence <= last))
        {
            // On a slow link, a description waits behind the chunks of earlier payloads.
            latest = MonotonicTime.Max(latest, transfer.NeededUntil);
            if (group.Members.PeerCount > 0 && !receipts.AreComplete(transfer, excusesSilent: false))
            {
                needed = latest;
            }
        }

        return needed;
    }

    /// <summary>Removes the payloads that have had their time, and returns when that is due next.</summary>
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
                next = now + Transfer.OwnNeededFor;
                i++;
            }
            else
            {
                transfer.Owner.Forget(transfer);
            }
        }

        return next;
    }

    /// <summary>Members on slow links may fetch a payload for longer than the retention: from its origin, or from any holder
    /// if that is gone.</summary>
    private bool IsStillFetched(Transfer transfer, MonotonicTime now)
    {
        TimeSpan idle = now - MonotonicTime.Max(transfer.Completed, window.LastPull);
        bool replacesOrigin = !transfer.Owner.IsOriginMember(transfer) && _askedOrigins.Contains(transfer.Rumor.Origin, now);
        return now < transfer.NeededUntil || replacesOrigin
            || (idle / QueuedStreams.Patience < _settings.Retention && receipts.IsOwed(transfer));
    }
}
