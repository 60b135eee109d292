namespace NodeGroups;

/// <summary>Chooses the IDs of the schedules that this node creates without a key. Thread-safe.</summary>
/// <remarks>Schedules that do the same are equal if their IDs have the same <see cref="ScheduleId.Variant"/>. The
/// variant is a hash of the requested delay, plus the number of equal schedules that this node already has (linear
/// probing). So the second schedule of one instance is equal to the second of another, but not to its first.</remarks>
internal sealed class OwnSchedules
{
    private readonly Lock _lock = new();

    /// <summary>The schedules that may be missing from this node's ledgers, because they are being written or the node
    /// is outside their group.</summary>
    private readonly List<(GroupName Group, ScheduleData Schedule)> _unlisted = [];

    /// <summary>Gives a new schedule its variant, and reserves that until <see cref="Release"/>.</summary>
    /// <param name="group">The group.</param>
    /// <param name="shared">This node's ledger of the group, if it has one.</param>
    /// <param name="schedule">The schedule, with the requested delay.</param>
    public ScheduleData Reserve(GroupName group, SharedGroup? shared, ScheduleData schedule)
    {
        lock (_lock)
        {
            IEnumerable<ScheduleData> known = _unlisted
                .Where(one => one.Group == group)
                .Select(static one => one.Schedule)
                .Concat(shared?.Read(static (ledger, _) => ledger.Schedules.ToArray()) ?? []);
            HashSet<int> taken =
            [
                .. known.Where(one => one.Id.Creator == schedule.Id.Creator && one.IsSameAs(schedule))
                    .Select(static one => one.Id.Variant),
            ];
            int variant = Hash(schedule.Delay);
            while (taken.Contains(variant))
            {
                variant++;
            }

            // A node outside a group does not learn that others have cancelled its schedules.
            if (_unlisted.Count == GroupLedger.EntryLimit)
            {
                _unlisted.RemoveAt(0);
            }

            ScheduleData reserved = schedule with { Id = schedule.Id.WithVariant(variant) };
            _unlisted.Add((group, reserved));
            return reserved;
        }
    }

    /// <summary>Ends a reservation, because the ledger lists the schedule, or it has failed or was cancelled.</summary>
    public void Release(GroupName group, ScheduleId id)
    {
        lock (_lock)
        {
            _unlisted.RemoveAll(one => one.Group == group && one.Schedule.Id == id);
        }
    }

    /// <summary>Returns a number from 1 to 2^30 (Fibonacci hashing). All versions must compute the same.</summary>
    private static int Hash(TimeSpan delay) => 1 + (int)(unchecked((ulong)delay.Ticks * 0x9E37_79B9_7F4A_7C15) >> 34);
}
