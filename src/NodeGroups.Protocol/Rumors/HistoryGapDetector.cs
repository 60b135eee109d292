using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Warns when this node may have missed rumors that were published after the application started, but before
/// the node joined the group.</summary>
/// <remarks>
/// <para>Rumors from before the join count as history, and their loss is not reported. But the application may expect
/// them if it was already running, as after a long warm-up or when two clusters merge.</para>
/// <para>The warning is given if the application is too old, or the store too full, for members to still retain all
/// those rumors. The thresholds are half of the retention limits, because fetching takes time, too. A full store causes
/// no warning if a rumor older than the application has arrived, because members evict the oldest rumors first.</para>
/// </remarks>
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
