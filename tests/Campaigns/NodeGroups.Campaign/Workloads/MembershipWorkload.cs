namespace NodeGroups.Campaign;

/// <summary>Follows the views: each change leads from one to the next, and without a fault no member fails.</summary>
internal sealed class MembershipWorkload(IServiceProvider services) : Workload(services)
{
    /// <summary>Gets the members of the group as its changes have told them.</summary>
    public HashSet<NodeId> Told { get; } = [];

    /// <summary>Gets how often a member was seen to fail.</summary>
    public long Failed { get; private set; }

    /// <summary>Returns whether each node, and each reader of its changes, sees exactly the running nodes.</summary>
    public static bool Agree(IReadOnlyList<MembershipWorkload> running) => running.All(one =>
        Has(one.Node.All.View, running) && Has(one.Group.View, running)
        && one.Told.SetEquals(running.Select(static other => other.Node.Id)));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        ulong? version = null;
        await foreach (GroupViewChange change in Group.WatchAsync(stoppingToken))
        {
            if (change.Current.Version <= version)
            {
                Report($"The view {change.Current.Version} came after the view {version}.");
            }

            version = change.Current.Version;
            bool isStep = change.Left.Concat(change.Failed).All(member => Told.Remove(member.Id))
                && change.Joined.All(member => Told.Add(member.Id));
            if (!isStep || !Told.SetEquals(change.Current.Members.Select(static member => member.Id)))
            {
                Report($"This change does not lead from the earlier view to its own: {change}");
            }

            Failed += change.Failed.Count;
            if (change.Failed.Count > 0 && Referee.IsCalmSince(Now))
            {
                Report($"A member failed without a fault: {change}");
            }
        }
    }

    private static bool Has(GroupView view, IReadOnlyList<MembershipWorkload> running) =>
        view.Members.Count == running.Count && running.All(one => view.Contains(one.Node.Id));
}
