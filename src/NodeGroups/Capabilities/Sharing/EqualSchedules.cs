using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Keeps the entries of equal schedules in a group's ledger at the same run times, and finds those that a
/// deployment has made obsolete. Not thread-safe.</summary>
/// <remarks>
/// <para>Each creator has its own entry, so that an instance that cancels at shutdown does not cancel for the others.
/// The entry of a departed creator is dropped if a newer equal entry exists.</para>
/// <para>Each side of a partition takes the other side for departed. So the newest entry is never dropped, and a
/// creator restores its entry when it learns of the drop.</para>
/// </remarks>
internal sealed class EqualSchedules(NodeContext context, IGroup group, GroupLedger ledger, ScheduleHost host)
{
    /// <summary>The writer of a dropped entry's tombstone, which has the entry's own version. It thus wins against the
    /// entry, but not against a later change.</summary>
    private static readonly NodeId s_dropWriter = new(ulong.MaxValue, ulong.MaxValue);

    /// <summary>Returns the time until the next run that a new schedule will take over, if there is one.</summary>
    public TimeSpan? FindNextRun(ScheduleData schedule, MonotonicTime now) =>
        FindEntries(schedule) is [var first, ..] ? ledger.Export(first, now).Schedule!.Delay : null;

    /// <summary>Returns whether a schedule can be adopted from gossip, whose delay may be outdated.</summary>
    /// <remarks>A scheduled call that does not run here yet is adopted nevertheless. Every member must run it, and a
    /// comparison would skip a first run that is already due.</remarks>
    public bool CanAdoptFromGossip(LedgerEntry entry) =>
        entry.Schedule is { } schedule && FindEntries(schedule) switch
        {
            [] => schedule.Kind == ScheduleKind.Call,
            var equal => !IsNewest(entry, equal),
        };

    /// <summary>Gives an arriving entry and its equals the same run times.</summary>
    /// <param name="entry">The entry, before the ledger stores it.</param>
    /// <param name="isMerged">Whether it comes from another member's ledger. The run times of the newest entry then
    /// win, so that the sides of a partition agree. Creating a schedule never moves the runs of its equals.</param>
    /// <param name="now">The time.</param>
    /// <returns>The entry to store.</returns>
    public LedgerEntry ShareRunTimes(LedgerEntry entry, bool isMerged, MonotonicTime now)
    {
        if (entry.Schedule is not { } schedule || FindEntries(schedule) is not [var first, ..] equal)
        {
            return entry;
        }

        if (!isMerged || !IsNewest(entry, equal))
        {
            return WithDelay(entry, ledger.Export(first, now).Schedule!.Delay);
        }

        foreach (LedgerEntry other in equal)
        {
            ledger.Set(WithDelay(other, schedule.Delay), now);
        }

        return entry;
    }

    /// <summary>Returns tombstones for the obsolete entries of the schedules for which this node is
    /// responsible.</summary>
    public List<LedgerEntry> FindDrops()
    {
        List<LedgerEntry> drops = [];
        foreach (RunningSchedule running in host.Distinct.Where(static one => one.Ids.Count > 1 && one.IsResponsible()))
        {
            LedgerEntry[] equal = GetEntries(running);
            drops.AddRange(equal
                .Where(entry => HasDeparted(entry.Schedule!.Id.Creator) && !IsNewest(entry, equal))
                .Select(static entry => entry with { Schedule = null, Writer = s_dropWriter }));
        }

        return drops;
    }

    /// <summary>Returns a newer entry that undoes a drop of this node's own schedule; null for other entries.</summary>
    public LedgerEntry? FindRestoration(LedgerEntry entry, MonotonicTime now)
    {
        if (entry.Writer != s_dropWriter || ledger.Find(entry.Key) is not { Schedule: { } schedule } own)
        {
            return null;
        }

        return schedule.Id.Creator == context.Id && !host.IsClosed
            ? ledger.Export(own, now) with { Version = entry.Version + 1 }
            : null;
    }

    /// <summary>Returns whether a node has left the cluster. A creator need not be a member of the group.</summary>
    public bool HasDeparted(NodeId node) =>
        node != context.Id && !group.View.Contains(node) && !context.Node.All.View.Contains(node);

    private static bool IsNewest(LedgerEntry entry, LedgerEntry[] equal) =>
        !Array.Exists(equal, other => other.IsNewerThan(entry.Version, entry.Writer));

    private static LedgerEntry WithDelay(LedgerEntry entry, TimeSpan delay) =>
        entry with { Schedule = entry.Schedule! with { Delay = delay } };

    private LedgerEntry[] FindEntries(ScheduleData schedule) =>
        host.FindEqual(schedule) is { } running ? GetEntries(running) : [];

    private LedgerEntry[] GetEntries(RunningSchedule running) =>
        [.. running.Ids.Select(id => ledger.Find(LedgerEntry.KeyOf(id))!)];
}
