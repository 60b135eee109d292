namespace NodeGroups.Campaign;

/// <summary>Follows the views: each change leads from one to the next, no healthy member fails, and one that stops
/// is seen to leave at once.</summary>
internal sealed class MembershipWorkload(IServiceProvider services) : Workload(services)
{
    /// <summary>The members of the group as its changes have told them.</summary>
    private readonly HashSet<NodeId> _told = [];

    public override Task CheckAllAsync() => Shop.Fleet.RestartOneAsync(() => Referee.Cluster.UntilAsync(
        () => Shop.FindReady<MembershipWorkload>().All(static one => one.SeesAll()), TimeSpan.FromSeconds(1)));

    public override Task<string?> FindTroubleAsync() => Task.FromResult(SeesAll() ? null : $"was told of {_told.Count} members");

    public override async Task RunAsync(CancellationToken stopping)
    {
        ulong? version = null;
        await foreach (GroupViewChange change in Instance.Instances.WatchAsync(stopping))
        {
            if (change.Current.Version <= version)
            {
                Report($"The view {change.Current.Version} came after the view {version}.");
            }

            version = change.Current.Version;
            bool isStep = change.Left.Concat(change.Failed).All(member => _told.Remove(member.Id))
                && change.Joined.All(member => _told.Add(member.Id));
            if (!isStep || !_told.SetEquals(change.Current.Members.Select(static member => member.Id)))
            {
                Report($"This change does not lead from the earlier view to its own: {change}");
            }

            if (change.Failed.FirstOrDefault(IsHealthy) is { } dead && !Ward.IsSick(Node.Id) && !Ward.HadFaultSince(Now))
            {
                Report($"{dead} was declared dead, although both are healthy.");
            }
        }
    }

    private bool SeesAll() => _told.SetEquals(Shop.Ready.Select(static one => one.Node.Id));

    /// <summary>Returns whether a member runs well, or has stopped in order while all others did.</summary>
    private bool IsHealthy(Member member) => Shop.Ready.Exists(one => one.Node.Id == member.Id)
        ? !Ward.IsSick(member.Id)
        : !Ward.HadTrouble || (Ward.HasRecovered && !Ward.WasKilled(member.Id) && !Ward.IsSick(member.Id));
}
