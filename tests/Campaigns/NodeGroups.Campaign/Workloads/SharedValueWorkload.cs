using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>Writes shared values, by the <see cref="ValueRule"/>. Where the last copy has to go, a warning says so.</summary>
internal sealed class SharedValueWorkload(IServiceProvider services, WarningLog log) : Workload(services)
{
    private const int LastCopyEvent = 1709;

    private ISharedValues<long> _values = null!;
    private bool _hasWarned;

    private ValueRule Rule => Shop.Share(() => new ValueRule(Shop));

    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        _values = await Instance.Group.GetValuesAsync(ValueRule.Map, cancellationToken);
        log.Warned += (id, _) => _hasWarned |= id == LastCopyEvent;
    }

    public override Task ServeAsync() =>
        Rule.WriteAsync(Node, (key, value) => value is { } number ? _values.SetAsync(key, number) : _values.RemoveAsync(key));

    public override void OnKilled(NodeId killed) => Rule.OnKilled(killed);

    public override void Check()
    {
        Rule.Check(Node, key => _values.TryGetValue(key, out long value) ? value : null);
        if (Shop.Ready.Count == 0 && Shop.Fleet.StandaloneHost is not null && _values.Entries.Count > 0)
        {
            Ward.CopiesLost += RequireWarning;
        }
    }

    private void RequireWarning(bool losesValues)
    {
        Ward.CopiesLost -= RequireWarning;
        if (losesValues && !_hasWarned)
        {
            Report("The last copy of the values was dropped without a warning.");
        }
    }
}
