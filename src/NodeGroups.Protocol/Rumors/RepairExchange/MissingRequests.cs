using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Sends the repair requests for a group's overdue rumors, as far as the links have capacity. It batches them
/// into one message for each peer and origin.</summary>
internal sealed class MissingRequests(GroupScope group, MissingRumors missing, GroupDelivery delivery) : IRequestGate
{
    private const int Limit = 4096;
    private static readonly TimeSpan s_historyTimeout = TimeSpan.FromSeconds(3);
    private readonly GroupPeers _peers = group.Peers;
    private readonly RumorStore _store = group.Store;
    private readonly List<(int Holder, NodeId Origin, ulong Sequence)> _due = [];
    private readonly List<ulong> _sequences = [];
    private MonotonicTime _repairedAt;

    /// <summary>Records that a requested rumor has arrived.</summary>
    public void OnRepaired(MonotonicTime now)
    {
        _repairedAt = now;
        missing.Resume();
    }

    /// <summary>Sends the requests that are due.</summary>
    public void Send(MonotonicTime now)
    {
        while (_due.Count < Limit && missing.TryTake(now, out NodeId origin, out ulong sequence, out NodeId holder))
        {
            Add(origin, sequence, holder, now);
        }

        _due.Sort();
        for (int i = 0; i < _due.Count; i++)
        {
            (int holder, NodeId origin, ulong sequence) = _due[i];
            _sequences.Add(sequence);
            if (i + 1 == _due.Count || (_due[i + 1].Holder, _due[i + 1].Origin) != (holder, origin)
                || _sequences.Count == ProtocolLimits.SequencesPerPull)
            {
                group.Effects.Send(holder, new GossipPull(_peers.Group, origin, _sequences.ToArray()));
                _sequences.Clear();
            }
        }

        _due.Clear();
    }

    // A connection preserves order, so a rumor is not queued if a later one has arrived directly from its origin.
    MonotonicTime IRequestGate.FindQueuedUntil(NodeId origin, ulong sequence, MonotonicTime missingSince, MonotonicTime now) =>
        sequence > _store.FindOrigin(origin)?.LastDirect ? group.Node.OriginLags.FindOverdue(origin, missingSince, now) : missingSince;

    // A held origin retains the rumor, whereas members with small heaps have probably evicted it.
    bool IRequestGate.PrefersOrigin(NodeId origin, ulong sequence, MonotonicTime now) =>
        IsHeldForGap(origin) && _peers.Find(origin) >= 0
        && group.Node.RecentSenders.Contains(origin, within: PublisherFlow.HoldDuration, now)
        && HasZoneDelayPassed(origin, sequence, origin, now);

    bool IRequestGate.TryRequest(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        AbandonBlockingHistory(origin, sequence, now);
        int index = _peers.Find(holder);
        if (IsHeldForGap(holder))
        {
            // The hold has stopped the stream that made replies late, and the whole group waits for this repair.
            group.Node.Repairs.EndPause(holder);
        }

        // In the first two cases, Add sends no request, and corrects the entry instead.
        return index < 0 || !_store.IsMissing(origin, sequence)
            || (HasZoneDelayPassed(origin, sequence, holder, now) && group.TryRequest(index, now));
    }

    bool IRequestGate.IsReplyExpectedSoon(NodeId holder, MonotonicTime now) =>
        group.Node.Repairs.IsReplyExpectedSoon(holder, now);

    MonotonicTime IRequestGate.FindRetry(MonotonicTime missingSince, MonotonicTime now) =>
        group.Node.Repairs.FindRetry(missingSince, now);

    private bool IsHeldForGap(NodeId origin) => _store.FindOrigin(origin) is { IsHeldForGap: true };

    private bool HasZoneDelayPassed(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now) =>
        _peers.Members.Zones is not { } zones || !zones.IsFar(holder) || sequence <= _store.FindOrigin(origin)?.History
        || now - missing.MissingSince(origin, sequence)
            >= ZoneRequestStagger.FindWait(zones.Home.SelfIndex, group.UsualBytes);

    /// <summary>Abandons history that has not arrived in time, because the origin's later rumors wait behind
    /// it.</summary>
    private void AbandonBlockingHistory(NodeId origin, ulong sequence, MonotonicTime now)
    {
        if (_store.FindOrigin(origin) is not { } log || sequence > log.History
            || now - missing.MissingSince(origin, sequence) < s_historyTimeout || !_store.IsMissing(origin, sequence))
        {
            return;
        }

        if (_peers.Find(origin) < 0 && now - _repairedAt >= s_historyTimeout)
        {
            // The origin has left with the members that had the history, so nobody reports it as gone.
            AbandonAfterDeparture(log);
        }
        else if (log.Order is not null && log.Window.Top > log.History)
        {
            // Keep rumors that are younger than the application. It may have loaded its data before them, and relies on
            // the changes.
            delivery.Abandon(log, Math.Min(log.History, log.BeforeApplication));
        }
    }

    /// <summary>Abandons the history of a departed origin if a rumor waits behind it. Otherwise a slow reply can still
    /// bring it.</summary>
    private void AbandonAfterDeparture(OriginLog log)
    {
        ulong history = log.History;
        if (log.HasJoinedInMerge)
        {
            // The merge is only a guess, so these rumors may have been meant for this node.
            ulong lastExempt = Math.Max(log.BeforeApplication, RemovedGroups.BaseOf(history + 1));
            log.Window.CountLossesFrom(Math.Min(history, lastExempt) + 1);
        }

        if (log.Order?.FirstBehindGap is not null)
        {
            delivery.Abandon(log, history);
        }
    }

    private void Add(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        int index = _peers.Find(holder);
        if (!_store.IsMissing(origin, sequence))
        {
            missing.Forget(origin, sequence);
        }
        else if (index >= 0)
        {
            _due.Add((index, origin, sequence));
        }
        else if (holder != origin)
        {
            missing.OnHolderGone(origin, sequence, holder, now);
        }
    }
}
