namespace NodeGroups.Routing;

/// <summary>An owner's copy of who holds its keys, and its knowledge of which keys it may grant. The holders are the
/// truth, and report their keys again in each <em>epoch</em>. Not thread-safe.</summary>
/// <remarks>An epoch starts with each change of the view, and whenever messages may have been missed. The instances
/// <em>agree</em> once all have reported for this epoch and in this view.</remarks>
internal sealed class KeyDirectory(NodeId self)
{
    /// <summary>More changes without an agreement make this instance wait for one.</summary>
    private const int RememberedViewsLimit = 16;

    /// <summary>How long an owner waits for equal views, and for the reports of new members. After that, one slow
    /// member is the cause, and must not block the keys of all others. The wait protects only the end of a partition,
    /// during which a key can have two holders anyway.</summary>
    private static readonly TimeSpan s_settlingTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<KeyHash, Entry> _entries = [];
    private readonly Dictionary<NodeId, List<ReportedKey>> _unfinishedReports = [];
    private readonly HashSet<NodeId> _reported = [];

    /// <summary>The view of the last agreement, and all later ones. It is empty if no agreement can be trusted.</summary>
    private readonly List<HolderView> _sinceAgreement = [];
    private ulong _agreedView;
    private TimeSpan _epochStart;

    public long Epoch { get; private set; }

    public int Count => _entries.Count;

    public HolderView View { get; private set; } = new([]);

    public GrantLogs Logs { get; } = new(self);

    public bool IsAgreed { get; private set; }

    /// <summary>Gets the only member that has not reported; none if there are several, or if all have.</summary>
    public NodeId LateMember =>
        _reported.Count == View.Ids.Length - 1 ? View.Ids.First(member => !_reported.Contains(member)) : NodeId.None;

    public bool HasReported(NodeId member) => _reported.Contains(member);

    /// <param name="view">The view of the new epoch.</param>
    /// <param name="trustsPast">False if other instances may have continued without this one.</param>
    /// <param name="now">The current time.</param>
    public void StartEpoch(HolderView view, bool trustsPast, TimeSpan now)
    {
        (Epoch, _epochStart, View, IsAgreed) = (Epoch + 1, now, view, false);
        Logs.StartEpoch(view, hasStalled: !trustsPast && Epoch > 1);
        _reported.Clear();
        _unfinishedReports.Clear();
        if (!trustsPast || _sinceAgreement.Count >= RememberedViewsLimit)
        {
            _sinceAgreement.Clear();
        }

        Remember(view);
        HashSet<NodeId> members = [.. view.Ids];
        RemoveWhere(holder => !members.Contains(holder));
    }

    /// <summary>Records a view in which keys may have been granted since the last agreement.</summary>
    public void Remember(HolderView view)
    {
        // A slow member can fail and return many times before it reports.
        if (_sinceAgreement.Count > 0)
        {
            _sinceAgreement.RemoveAll(earlier => earlier.Hash == view.Hash);
            _sinceAgreement.Add(view);
        }
    }

    public void OnAgreed()
    {
        (IsAgreed, _agreedView) = (true, View.Hash);
        _sinceAgreement.Clear();
        _sinceAgreement.Add(View);
        Logs.OnAgreed(View);
    }

    public bool HasLastAgreedIn(ulong view) => view == _agreedView;

    public IEnumerable<KeyHash> FindKeys(NodeId holder) =>
        _entries.Where(entry => entry.Value.Holder == holder).Select(static entry => entry.Key);

    /// <summary>Returns a key's holder, and grants a free key to a requester in this instance's view.</summary>
    /// <returns>None if another owner may have granted the key.</returns>
    public NodeId FindOrGrant(KeyHash key, NodeId requester, bool hasSameView, TimeSpan now)
    {
        bool isSettling = now - _epochStart < s_settlingTimeout;
        if (isSettling && !hasSameView)
        {
            return NodeId.None;
        }

        if (_entries.TryGetValue(key, out Entry entry) && entry.Holder != requester)
        {
            return entry.Holder;
        }

        bool wasAlwaysOwn = _sinceAgreement.Count > 0 && _sinceAgreement.TrueForAll(view => IsOwn(key, view));
        if (!(wasAlwaysOwn || IsFreeByProxy(key)) || (isSettling && AwaitsNewMember()))
        {
            return NodeId.None;
        }

        _entries[key] = new Entry(requester, now, Epoch);
        return requester;
    }

    public void Release(KeyHash key, NodeId holder)
    {
        if (_entries.TryGetValue(key, out Entry entry) && entry.Holder == holder)
        {
            _entries.Remove(key);
        }
    }

    /// <summary>Takes a page of a report for this epoch. The last page replaces all keys of the sender at once, so that
    /// none is granted meanwhile.</summary>
    /// <returns>The keys that have two holders, each with the holder that must give it up.</returns>
    public List<(KeyHash Key, NodeId Loser)> AddPage(NodeId sender, HolderMessage page, TimeSpan now)
    {
        if (page.Page == 0)
        {
            _unfinishedReports[sender] = [];
        }

        List<ReportedKey>? keys = _unfinishedReports.GetValueOrDefault(sender);
        keys?.AddRange(page.Keys);
        if (keys is null || !page.IsLastPage)
        {
            return [];
        }

        _unfinishedReports.Remove(sender);
        _reported.Add(sender);
        return Replace(sender, keys, now);
    }

    private bool IsOwn(KeyHash key, HolderView view) => view.FindOwner(key) == self;

    private bool IsFreeByProxy(KeyHash key) => IsOwn(key, View) && LateMember is { IsNone: false } late
        && Logs.SinceAgreements.Any(log => log.RulesOut(late, key, View, self));

    /// <summary>Returns whether a member that is new since the last agreement has not reported. It can come from the
    /// other side of a partition, where another owner has granted this instance's keys.</summary>
    private bool AwaitsNewMember() => _sinceAgreement.Count > 1 && _sinceAgreement[^1].Ids.Any(
        member => !_reported.Contains(member) && _sinceAgreement.Exists(view => !view.Contains(member)));

    private List<(KeyHash Key, NodeId Loser)> Replace(NodeId holder, List<ReportedKey> keys, TimeSpan now)
    {
        RemoveWhere(other => other == holder);
        List<(KeyHash, NodeId)> contested = [];
        foreach ((KeyHash key, TimeSpan age) in keys)
        {
            // An entry of an earlier epoch may be outdated. If it is not, its holder's report contests the key.
            Entry reported = new(holder, now - age, Epoch);
            if (_entries.TryGetValue(key, out Entry other) && other.Epoch == Epoch)
            {
                // The older hold is lost, because the newer one was granted by instances that had given up on it.
                (Entry older, reported) = other.Since < reported.Since ? (other, reported) : (reported, other);
                contested.Add((key, older.Holder));
            }

            _entries[key] = reported;
        }

        return contested;
    }

    private void RemoveWhere(Func<NodeId, bool> isHolder)
    {
        foreach ((KeyHash key, Entry entry) in _entries)
        {
            if (isHolder(entry.Holder))
            {
                _entries.Remove(key);
                if (!IsOwn(key, View))
                {
                    Logs.OnMoved(entry.Holder, key);
                }
            }
        }
    }

    private readonly record struct Entry(NodeId Holder, TimeSpan Since, long Epoch);
}
