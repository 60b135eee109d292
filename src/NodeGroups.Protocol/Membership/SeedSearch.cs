namespace NodeGroups.Protocol.Membership;

/// <summary>Decides when a running member contacts the addresses of absent seed nodes. A restarted seed node may know
/// no running member, so the cluster has to find it during its <see cref="DiscoveryWait"/>.</summary>
/// <remarks>
/// For five minutes after a seed node has gone, a restart is likely, and all members share the search. After that, only
/// the member with the smallest ID searches, and only while no seed node is present through which the new process could
/// join.
/// </remarks>
internal sealed class SeedSearch(MachineSettings settings, SeedNodes seeds, DeterministicRandom random)
{
    /// <summary>The number of members that search at the full rate. In a larger cluster, each member searches less
    /// often.</summary>
    private const int Searchers = 8;

    private static readonly TimeSpan s_sharedSearchDuration = TimeSpan.FromMinutes(5);

    private MonotonicTime _sharedUntil = MonotonicTime.Zero;

    /// <summary>When the next attempt is due.</summary>
    public MonotonicTime NextAttempt { get; private set; } = MonotonicTime.Never;

    /// <summary>Handles a member that has died or left. It may have been a seed node, or the member that was
    /// searching.</summary>
    public void OnGone(Member member, MemberTable table, MonotonicTime now)
    {
        if (seeds.Contains(member))
        {
            _sharedUntil = now + s_sharedSearchDuration;
        }

        Resume(table, now);
    }

    /// <summary>Starts the search if it is needed.</summary>
    public void Resume(MemberTable table, MonotonicTime now)
    {
        if (NextAttempt.IsNever && FindSought(table, now).Count > 0)
        {
            // All members learn of a departure at once, so a random delay spreads their attempts.
            NextAttempt = now + (Pause(table, now) * random.NextDouble());
        }
    }

    /// <summary>Takes the addresses to contact now, and schedules the next attempt.</summary>
    public List<NodeAddress> TakeTargets(MemberTable table, MonotonicTime now)
    {
        if (now < NextAttempt)
        {
            return [];
        }

        List<NodeAddress> sought = FindSought(table, now);
        NextAttempt = sought.Count == 0 ? MonotonicTime.Never : now + Pause(table, now);
        return seeds.TakeFew(sought);
    }

    private List<NodeAddress> FindSought(MemberTable table, MonotonicTime now) =>
        now < _sharedUntil || (table.IsFirst(settings.Id) && !seeds.IsAnyPresent(table)) ? seeds.FindAbsent(table) : [];

    private TimeSpan Pause(MemberTable table, MonotonicTime now) => settings.Membership.JoinRetryInterval
        * (now < _sharedUntil ? 2 * Math.Max(1, table.PresentCount / Searchers) : 4);
}
