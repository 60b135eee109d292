using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Notices when the history of a group, whose loss does not count, may lack rumors that are younger than the
/// application. That happens after a long warm-up, and after a merge.</summary>
/// <remarks>Members drop the oldest rumors first, so nothing younger is gone if one that is older than the application has
/// come. Otherwise, half of the retention counts as too much, because fetching takes time, too.</remarks>
internal sealed class HistoryWatch(GroupScope group)
{
    private int _seenHistories;

    /// <summary>Until when a store that fills may owe that to the history.</summary>
    private MonotonicTime _fetchingUntil;

    /// <summary>Warns of history that the latest message has revealed, or that has filled the store meanwhile.</summary>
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
