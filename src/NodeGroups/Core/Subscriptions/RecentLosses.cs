using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Remembers, for the retention time, which messages were lost and in which groups more may be missing. A
/// topic's first subscription receives messages that arrived before the subscription existed, so it must also learn of
/// the gaps between those messages. Not thread-safe.</summary>
internal sealed class RecentLosses(GossipSettings settings, TimeProvider timeProvider)
{
    /// <summary>The maximum number of losses. An evicted loss becomes a warning for its group.</summary>
    public const int Limit = 4096;

    private readonly Queue<(RumorId First, long Count, long Time)> _losses = new();

    /// <summary>The time of each group's last warning. The default key stands for all groups.</summary>
    private readonly Dictionary<GroupName, long> _warnings = [];
    private long? _failedAt;

    public bool IsEmpty => _losses.Count == 0 && _warnings.Count == 0;

    public void Add(RumorId first, long count)
    {
        _losses.Enqueue((first, count, timeProvider.GetTimestamp()));
        if (_losses.Count > Limit)
        {
            Warn(_losses.Dequeue().First.Group);
        }
    }

    /// <summary>Records a warning for a group, or for all if none is named.</summary>
    public void Warn(GroupName group) => _warnings[group] = timeProvider.GetTimestamp();

    /// <summary>Records a warning for all groups, whose cause is an exception on the node's loop.</summary>
    public void WarnOfFailure() => _failedAt = timeProvider.GetTimestamp();

    /// <summary>Reports the stored losses and warnings of a subscription's group to that subscription.</summary>
    public void ReportTo(Subscription subscription)
    {
        Expire();
        GroupName group = subscription.Key.Group;
        foreach ((RumorId first, long count, _) in _losses)
        {
            if (first.Group == group)
            {
                subscription.ReportLoss(first, count);
            }
        }

        bool hasFailed = _failedAt is { } failedAt && !IsOld(failedAt);
        if (hasFailed || _warnings.ContainsKey(group) || _warnings.ContainsKey(default))
        {
            subscription.WarnOfLoss(wasDeclaredDead: _warnings.ContainsKey(default));
        }
    }

    /// <summary>Removes what is older than the retention.</summary>
    public void Expire()
    {
        while (_losses.Count > 0 && IsOld(_losses.Peek().Time))
        {
            _losses.Dequeue();
        }

        foreach ((GroupName group, long time) in _warnings)
        {
            if (IsOld(time))
            {
                _warnings.Remove(group);
            }
        }
    }

    private bool IsOld(long time) => timeProvider.GetElapsedTime(time) > settings.Retention;
}
