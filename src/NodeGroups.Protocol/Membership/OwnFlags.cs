namespace NodeGroups.Protocol.Membership;

/// <summary>Tracks what this node's <see cref="MemberFlags"/> say, and adds them to its record.</summary>
internal sealed class OwnFlags(MachineSettings settings)
{
    /// <summary>The flag of each group with jobs, and the number of announcements that are in effect. A second call of
    /// <c>RunOwnedAsync</c> is refused only after its announcement, and must not withdraw that of the first.</summary>
    private readonly Dictionary<string, JobsFlag> _jobs = [];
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
                return Count(jobs) && self.Groups.Contains(jobs.Group);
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

        for (int i = 0; i < groups.Count; i++)
        {
            if (_jobs.TryGetValue(groups[i].Value, out JobsFlag? jobs))
            {
                names.Add(jobs.Name);
            }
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
    private bool Count(AnnounceJobs jobs)
    {
        _jobs.Remove(jobs.Group.Value, out JobsFlag? before);
        int count = (before?.Count ?? 0) + (jobs.AreRunning ? 1 : -1);
        if (count <= 0)
        {
            return before is not null;
        }

        _jobs.Add(jobs.Group.Value, new JobsFlag(MemberFlags.JobsIn(jobs.Group), count));
        return before is null;
    }

    private sealed record JobsFlag(GroupName Name, int Count);
}
