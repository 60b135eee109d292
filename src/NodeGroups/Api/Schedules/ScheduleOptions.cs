using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Options of a schedule. Immutable. Use <c>ScheduleOptions.Default with { ... }</c>.</summary>
public sealed record ScheduleOptions
{
    /// <summary>The shortest interval: 1 millisecond.</summary>
    public static readonly TimeSpan MinimumInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>The longest interval and delay: 30 days.</summary>
    public static readonly TimeSpan MaximumInterval = TimeSpan.FromDays(30);

    /// <summary>Gets the default options.</summary>
    public static ScheduleOptions Default { get; } = new();

    /// <summary>Gets the time from the creation of a <see href="../docs/services.md#schedules">schedule</see> to its
    /// first run. If not set, the first run comes after one interval. The delay applies only when the schedule is first
    /// created: if the group already runs an equal schedule, its run times stay.</summary>
    /// <value>Null by default: one interval. Up to 30 days.</value>
    public TimeSpan? Delay { get; init; }

    /// <summary>Gets how long a run may take. After that, its token is cancelled and it counts as failed. The next run waits
    /// until the handler has ended.</summary>
    /// <value>1 minute by default; at most one day.</value>
    /// <remarks>The timeout does not apply to publishing a scheduled message.</remarks>
    public TimeSpan RunTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Gets a key that identifies the <see href="../docs/services.md#schedules">schedule</see> in its group.
    /// With a key, a later version of your program can change or cancel the schedule. If an identical schedule with
    /// this key exists, that schedule keeps its timing. If the method, topic, value, interval or timeout differs, the
    /// new schedule replaces the existing schedule.</summary>
    /// <value>Null by default: equal schedules of different nodes share their runs, and any other call adds a schedule.
    /// For valid keys, see the <see href="../docs/reference/limits.md#names">rules for names</see>.</value>
    public string? Key { get; init; }

    /// <summary>Returns whether the times pass <see cref="Validate"/>.</summary>
    internal bool IsValid(TimeSpan interval) =>
        interval >= MinimumInterval && interval <= MaximumInterval
        && (Delay ?? interval) >= TimeSpan.Zero && (Delay ?? interval) <= MaximumInterval
        && RunTimeout > TimeSpan.Zero && RunTimeout <= TimeSpan.FromDays(1);

    internal void Validate(TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, MinimumInterval);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(interval, MaximumInterval);
        ArgumentOutOfRangeException.ThrowIfLessThan(Delay ?? interval, TimeSpan.Zero, nameof(Delay));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Delay ?? interval, MaximumInterval, nameof(Delay));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RunTimeout, TimeSpan.Zero, nameof(RunTimeout));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RunTimeout, TimeSpan.FromDays(1), nameof(RunTimeout));
        if (Key is not null)
        {
            NameRules.ThrowIfInvalid(Key);
        }
    }
}
