namespace NodeGroups.Routing;

/// <summary>The <see cref="GrantLog"/>s since this instance's last agreements. Not thread-safe.</summary>
/// <remarks>Proxy reports count only if all start at the same agreement. A slow member's report reaches the instances
/// at different times, so some of them miss an agreement that others have.</remarks>
internal sealed class GrantLogs(NodeId self)
{
    private const int KeptAgreements = 3;

    private readonly List<GrantLog> _logs = [new(agreedView: null)];

    public IEnumerable<GrantLog> SinceAgreements => _logs.Where(static log => log.AgreedView is not null);

    /// <summary>Gets the logs for proxy reports. That of a new instance matches no agreement, and only causes
    /// answers.</summary>
    public IEnumerable<GrantLog> ToReport => SinceAgreements.Any() ? SinceAgreements : _logs;

    /// <param name="view">The view of the new epoch.</param>
    /// <param name="hasStalled">Whether other instances may have continued without this one.</param>
    public void StartEpoch(HolderView view, bool hasStalled)
    {
        _logs.RemoveAll(log => hasStalled || !log.IsWithinLimits);
        _logs.ForEach(log => log.StartEpoch(view));
    }

    public void OnAgreed(HolderView view)
    {
        _logs.ForEach(static log => log.Age++);
        _logs.RemoveAll(log => log.Age >= KeptAgreements || log.AgreedView == view.Hash);
        _logs.Add(new GrantLog(view.Hash));
        _logs[^1].StartEpoch(view);
    }

    /// <summary>Records a key that leaves the directory because it has another owner now.</summary>
    public void OnMoved(NodeId holder, KeyHash key) => _logs.ForEach(log => log.Add(holder, key));

    /// <inheritdoc cref="GrantLog.Add(ProxyReport, NodeId)"/>
    public void Add(ProxyReport report, NodeId currentSender)
    {
        GrantLog? log = _logs.Find(log => log.AgreedView == report.AgreedView);
        bool precedesStartup = report.Views.Any(view => view.Key == report.AgreedView && !view.Value.Contains(self));
        if (log is null && precedesStartup && _logs.Find(static log => log.AgreedView is null) is { } sinceStartup)
        {
            _logs.Add(log = sinceStartup.CopyFor(report.AgreedView));
        }

        log?.Add(report, currentSender);
    }
}
