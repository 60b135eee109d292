namespace NodeGroups.Protocol.Membership;

/// <summary>Tracks what this node's <see cref="MemberFlags"/> say, and adds them to its record.</summary>
internal sealed class OwnFlags(MachineSettings settings)
{
    /// <summary>The flag of each group with jobs, and the number of announcements that are in effect. A second call of
    /// <c>RunOwnedAsync</c> is refused only after its announcement, and must not withdraw that of the first.</summary>
    private readonly Dictionary<string, JobsFlag> _jobs = [];
    private readonly Dictionary<string, JobsFlag> _candidacies = [];
    private bool _isStarting = settings.IsStarting;
    private bool _isStopping;

    /// <param name="command">The change.</param>
    /// <param name="self">This node's record.</param>
    /// <returns>Whether the record is outdated.</returns>
    public bool Apply(FlagCommand command, Member self)
    {
        switch (command)
        {
            case AnnounceStarted when _isStarting:
                _isStarting = false;
                return true;
            case AnnounceStopping when !_isStopping:
                _isStopping = true;
                return true;
            case AnnounceJobs jobs:
                return Count(_jobs, jobs.Group, jobs.AreRunning, MemberFlags.JobsIn)
                    && self.Groups.Contains(jobs.Group);
            case AnnounceCandidate(GroupName group, bool isCandidate):
                return Count(_candidacies, group, isCandidate, MemberFlags.WaitingIn) && self.Groups.Contains(group);
            default:
                return false;
        }
    }

    /// <summary>Returns the groups with the flags, ordered by name.</summary>
    public IReadOnlyList<GroupName> AddTo(IReadOnlyList<GroupName> groups)
    {
        if (groups.Count == 0 && !_isStarting && !_isStopping)
        {
            return groups;
        }

        List<GroupName> names = [.. groups];
        if (_isStarting)
        {
            names.Add(MemberFlags.Starting);
        }

        if (_isStopping)
        {
            names.Add(MemberFlags.Stopping);
        }

        if (settings.ListsJobs && groups.Count > 0)
        {
            names.Add(MemberFlags.ListsJobs);
        }

        bool isCandidate = false;
        for (int i = 0; i < groups.Count; i++)
        {
            isCandidate |= _candidacies.TryGetValue(groups[i].Value, out JobsFlag? waiting);
            if ((_jobs.GetValueOrDefault(groups[i].Value) ?? waiting) is { } flag)
            {
                names.Add(flag.Name);
            }
        }

        if (isCandidate)
        {
            names.Add(MemberFlags.CountsWaiting);
        }

        // Receivers reject a record with too many names. Without flags, all members of the node's groups own keys.
        if (names.Count == groups.Count || names.Count > ProtocolLimits.GroupsPerMember)
        {
            return groups;
        }

        names.Sort();
        return names;
    }

    /// <returns>Whether the group has gained or lost its flag.</returns>
    private static bool Count(
        Dictionary<string, JobsFlag> flags, GroupName group, bool isAdded, Func<GroupName, GroupName> createName)
    {
        flags.Remove(group.Value, out JobsFlag? before);
        int count = (before?.Count ?? 0) + (isAdded ? 1 : -1);
        if (count <= 0)
        {
            return before is not null;
        }

        flags.Add(group.Value, new JobsFlag(createName(group), count));
        return before is null;
    }

    private sealed record JobsFlag(GroupName Name, int Count);
}
