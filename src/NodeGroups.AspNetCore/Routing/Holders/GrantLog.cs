namespace NodeGroups.Routing;

/// <summary>Who may have granted keys since an agreement, and which keys each member may hold that the directory does
/// not list. Not thread-safe.</summary>
/// <remarks>A member gets a key only from the key's owner. So if all that have owned a key since the agreement say that
/// they have not granted it to a member, that member does not hold it. A log only grows, so outdated information makes
/// a key wait, and never gives it two holders.</remarks>
/// <param name="agreedView">The hash of the agreement's view; null for the log since this instance's startup.</param>
internal sealed class GrantLog(ulong? agreedView)
{
    /// <summary>Together with <see cref="KeyLimit"/>, this bounds the log and its reports.</summary>
    private const int ViewLimit = 128;
    private const int KeyLimit = 200_000;

    private readonly Dictionary<ulong, NodeId[]> _views = [];
    private readonly HashSet<(NodeId Holder, int Prefix)> _keys = [];
    private readonly HashSet<(NodeId Subject, NodeId Sender)> _departed = [];

    /// <summary>The members that have sent a proxy report for this epoch.</summary>
    private readonly HashSet<(NodeId Subject, NodeId Sender)> _current = [];

    public ulong? AgreedView => agreedView;

    /// <summary>Gets or sets the number of agreements that this instance has had since the log's own.</summary>
    public int Age { get; set; }

    public bool IsWithinLimits => _views.Count <= ViewLimit && _keys.Count <= KeyLimit;

    public void StartEpoch(HolderView view)
    {
        _views[view.Hash] = view.Ids;
        _current.Clear();
    }

    public void Add(NodeId holder, KeyHash key) => _keys.Add((holder, key.Prefix));

    /// <param name="report">A report that starts at the same agreement.</param>
    /// <param name="currentSender">Its sender if it is for this epoch, and otherwise none.</param>
    public void Add(ProxyReport report, NodeId currentSender)
    {
        Array.ForEach(report.Views, view => _views[view.Key] = view.Value);
        _keys.UnionWith(report.Keys.Select(prefix => (report.Subject, prefix)));
        _departed.UnionWith(report.Departed.Select(sender => (report.Subject, sender)));
        _current.Add((report.Subject, currentSender));
    }

    /// <summary>Returns a copy for an agreement that preceded this instance's startup.</summary>
    public GrantLog CopyFor(ulong earlierView)
    {
        GrantLog copy = new(earlierView) { Age = Age };
        copy._keys.UnionWith(_keys);
        foreach ((ulong hash, NodeId[] members) in _views)
        {
            copy._views[hash] = members;
        }

        return copy;
    }

    /// <param name="subject">The member that has not reported.</param>
    /// <param name="listed">Its keys in the directory.</param>
    public ProxyReport CreateReport(NodeId subject, IEnumerable<KeyHash> listed) => new(
        subject,
        agreedView ?? 0,
        [.. _views],
        [.. _keys.Where(key => key.Holder == subject).Select(static key => key.Prefix)
            .Union(listed.Select(static key => key.Prefix))],
        [.. _departed.Where(one => one.Subject == subject).Select(static one => one.Sender)]);

    /// <summary>Returns whether all other members have confirmed that the subject cannot hold a key.</summary>
    public bool RulesOut(NodeId subject, KeyHash key, HolderView view, NodeId self)
    {
        return !_keys.Contains((subject, key.Prefix))
            && view.Ids.All(member => member == subject || IsCurrent(member))
            && _views.Values.Select(members => HolderView.FindOwner(members, key))
                .All(owner => IsCurrent(owner) || _departed.Contains((subject, owner)));

        bool IsCurrent(NodeId member) => member == self || _current.Contains((subject, member));
    }
}
