using NodeGroups.Protocol;

namespace NodeGroups.Caching;

internal sealed partial class CacheReplica
{
    private bool _isLeaving;
    private bool _isClosed;

    /// <summary>Waits until an instance that stays has all entries, and closes the cache. Never throws.</summary>
    /// <param name="limit">The longest wait for an instance that is not silent, as while it copies.</param>
    public async Task HandOverAsync(TimeSpan limit)
    {
        long end;
        TimeSpan since;
        lock (_lock)
        {
            _isLeaving = true;
            end = _copy.Log.End;
            since = Uptime;
            _news.Raise();
            _demand.Raise();
        }

        int lost = 0;
        await WaitUntilAsync(IsOver, TimeSpan.Max(limit, CacheLimits.HandOver), CancellationToken.None).ConfigureAwait(false);
        Close();
        if (lost > 0)
        {
            _diagnostics.OnNotHandedOver(lost);
        }

        bool IsOver()
        {
            CachePeer[] staying = [.. _roster.Peers.Where(static peer => !peer.Follower.IsLeaving)];
            bool isTaken = Array.Exists(staying, peer => peer.Follower.Has(end, since) && peer.Follower.Confirmed >= _copy.Written);
            lost = isTaken || !_roster.HasMetOthers ? 0 : _copy.Log.Values;

            // A new instance copies from one at a time, so it need not pull from this one to advance.
            bool mayBeTaken = Array.Exists(staying, peer => Uptime - TimeSpan.Max(since, peer.HeardAt) < CacheLimits.HandOver);
            return isTaken || !mayBeTaken || _copy.Log.Bytes == 0 || _isClosed;
        }
    }

    private void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _ticks.Dispose();
            _writes.Fail(CreateStopped, madeBy: TimeSpan.MaxValue);
            _news.Raise();
            _demand.Raise();
            _ticked.Raise();
            _progress.Raise();
        }
    }
}
