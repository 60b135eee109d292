namespace NodeGroups.Caching;

/// <summary>
/// Tracks the recovery of this instance's distributed cache after startup or a process pause. The cache looks for the
/// other instances, and serves nothing until it has their changes or stops waiting for them.
/// </summary>
/// <remarks>
/// The membership view may be incomplete, so the cache also waits for instances that peers name in their responses.
/// </remarks>
/// <param name="hasSavedEntries">Whether this instance has read saved entries from the seeds folder.</param>
internal sealed class CacheRecovery(bool hasSavedEntries)
{
    /// <summary>Each instance is awaited only once, or an instance that only others can reach would be awaited
    /// forever.</summary>
    private readonly HashSet<NodeId> _awaited = [];
    private Search _search;
    private TimeSpan _searchEnd;
    private bool _hasCompleteCopy;

    /// <summary>When the start has last had an incomplete page or lost a source; null if it never has.</summary>
    private TimeSpan? _partlyCopiedAt;

    /// <summary>How far the recovery has come in finding an instance that has started.</summary>
    private enum Search
    {
        /// <summary>No instance has responded yet. This instance may be the first.</summary>
        Alone,

        /// <summary>The recovery waits for a started instance until <see cref="_searchEnd"/>.</summary>
        Looking,

        Found,
    }

    public bool IsRunning { get; private set; } = true;

    /// <summary>Gets whether the first recovery has ended, so that this instance has had its first copy.</summary>
    public bool HasStarted { get; private set; }

    public bool IsSearching(TimeSpan now) => IsRunning && _search != Search.Found && now < _searchEnd;

    /// <summary>Returns whether this instance recently started with only some of the other instances'
    /// entries.</summary>
    public bool IsCopyIncomplete(TimeSpan now) => HasStarted && !_hasCompleteCopy && now - _partlyCopiedAt < CacheLimits.WarningDuration;

    /// <returns>Whether the instance is to be awaited now.</returns>
    public bool TryAdd(NodeId instance) => IsRunning && _awaited.Add(instance);

    public void OnPause()
    {
        IsRunning = true;
        _awaited.Clear();
    }

    /// <summary>Looks for the successors of the awaited instances, which may all have been replaced during a long pause.</summary>
    public void SearchSuccessors(TimeSpan now)
    {
        if (_awaited.Count > 0)
        {
            (_search, _searchEnd) = (Search.Looking, now + CacheLimits.SuccessorSearchTimeout);
        }
    }

    public void OnPage(Page page, TimeSpan now)
    {
        if (page.HasStarted)
        {
            _search = Search.Found;
        }
        else if (_search == Search.Alone)
        {
            // New instances can join each other a moment before they meet the running ones.
            (_search, _searchEnd) = (Search.Looking, now + CacheLimits.StartupSearchTimeout);
        }
    }

    /// <summary>Records a page from an instance that was already running. Only such an instance can prove the copy
    /// complete.</summary>
    public void OnPageOfOlderInstance(Page page, TimeSpan now)
    {
        _hasCompleteCopy |= page.IsComplete;
        _partlyCopiedAt = HasStarted ? _partlyCopiedAt : now;
    }

    /// <summary>Records that a member is abandoned before its first page. It may have had all entries.</summary>
    public void OnSilentMemberAbandoned(TimeSpan now) => _partlyCopiedAt = HasStarted ? _partlyCopiedAt : now;

    /// <summary>Extends the search at startup, because the member may be a new instance that is about to send its first
    /// pull.</summary>
    /// <remarks>An instance with saved entries holds the folder lock, for which such a member is waiting. The seal has
    /// shown that no instance has started since the save, so there is no write that it could miss.</remarks>
    public void OnMemberWithoutCache(TimeSpan now)
    {
        if (_search == Search.Alone && !HasStarted && !hasSavedEntries)
        {
            _searchEnd = now + CacheLimits.TickInterval;
        }
    }

    public void End() => (IsRunning, HasStarted) = (false, true);
}
