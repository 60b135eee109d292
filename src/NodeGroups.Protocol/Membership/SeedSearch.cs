namespace NodeGroups.Protocol.Membership;

/// <summary>Decides when a member contacts absent seed nodes. A new process at such an address may know no running
/// member, so it has to be found during its <see cref="ListeningPhase"/>.</summary>
/// <remarks>All members share the search while a restart is likely. After that, one continues it, and only while no
/// seed node is present through which the new process could join.</remarks>
internal sealed class SeedSearch(MachineSettings settings, SeedNodes seeds, DeterministicRandom random)
{
    /// <summary>The number of members that search at the full rate. More than these share their attempts.</summary>
    private const int Searchers = 8;

    private static readonly TimeSpan s_restartTime = TimeSpan.FromMinutes(5);

    private MonotonicTime _sharedUntil = MonotonicTime.Zero;

    /// <summary>When the next attempt is due.</summary>
    public MonotonicTime NextAttempt { get; private set; } = MonotonicTime.Never;

    /// <summary>Handles the end of a member, which may have been a seed node or the one that searched.</summary>
    public void OnGone(Member member, MemberTable table, MonotonicTime now)
    {
        if (seeds.Contains(member))
        {
            _sharedUntil = now + s_restartTime;
        }

        Resume(table, now);
    }

    /// <summary>Starts the search if it is needed.</summary>
    public void Resume(MemberTable table, MonotonicTime now)
    {
        if (NextAttempt.IsNever && FindSought(table, now).Count > 0)
        {
            // All members learn of an end at once, and must not pause at the same times.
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
