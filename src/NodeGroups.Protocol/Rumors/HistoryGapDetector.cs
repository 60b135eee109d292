using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Warns when this node may have missed rumors that were published after the application started, but before
/// the node joined the group.</summary>
/// <remarks>Such rumors count as history (published before the join), so their loss is not reported otherwise. This
/// happens after a long warm-up, and after two clusters merge. Members evict the oldest rumors first, so nothing is
/// missing if a rumor older than the application has arrived. Otherwise the warning starts at half of the retention,
/// because fetching takes time, too.</remarks>
internal sealed class HistoryGapDetector(GroupScope group)
{
    private int _seenHistories;

    /// <summary>Until when a filling store may be due to fetched history.</summary>
    private MonotonicTime _fetchingUntil;

    /// <summary>Warns if the latest message has revealed history, or if history has filled the store
    /// meanwhile.</summary>
    public void Check(MonotonicTime now)
    {
        RumorStore store = group.Store;
        if (store.Histories != _seenHistories)
        {
            _seenHistories = store.Histories;
            if (!group.IsApplicationYoung(now))
            {
                group.Effects.WarnOfHistory();
            }
            else
            {
                _fetchingUntil = now + (group.Settings.Retention / 2);
            }
        }

        if (now < _fetchingUntil && (store.Stored >= 0.5 || group.Node.Retention is { IsHalfUsed: true }))
        {
            _fetchingUntil = now;
            if (!store.Origins.Any(static log => log.BeforeApplication > 0))
            {
                group.Effects.WarnOfHistory();
            }
        }
    }
}
