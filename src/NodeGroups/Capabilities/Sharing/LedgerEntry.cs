using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>An entry in a group's ledger, the list that all its members replicate: an active service, a running
/// schedule, or the tombstone of either.</summary>
/// <remarks>The higher version wins, and the greater writer id breaks ties. So members converge regardless of the order
/// in which entries arrive.</remarks>
internal sealed record LedgerEntry
{
    public const string ServicePrefix = "service:";

    public const string SchedulePrefix = "schedule:";

    /// <summary>Gets <c>service:</c> and the service's name, or <c>schedule:</c> and the schedule's id.</summary>
    public required string Key { get; init; }

    public long Version { get; init; }

    public NodeId Writer { get; init; }

    /// <summary>Gets the active service, if any.</summary>
    public ServiceData? Service { get; init; }

    /// <summary>Gets the running schedule, if any.</summary>
    public ScheduleData? Schedule { get; init; }

    /// <summary>Gets the age of a tombstone when it is sent. It lets all members prune the tombstone at the same time,
    /// so that they do not keep sending it back to each other.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Age { get; init; }

    public bool IsRemoved => Service is null && Schedule is null;

    [JsonIgnore]
    public bool IsScheduledMessage => Schedule is { Kind: ScheduleKind.Gossip };

    public static string KeyOf(string service) => ServicePrefix + service;

    public static string KeyOf(ScheduleId schedule) => SchedulePrefix + schedule;

    /// <summary>Returns whether another entry under the same key has the same effect, regardless of its
    /// writer.</summary>
    public bool HasSameEffect(LedgerEntry other) => this switch
    {
        { Service: { } service } => other.Service?.IsSameAs(service) == true,
        { Schedule: { } schedule } => other.Schedule?.IsSameAs(schedule) == true,
        _ => other.IsRemoved,
    };

    /// <summary>Returns whether the schedule of an older entry under the same key must restart. If two nodes create the
    /// same scheduled message, the winner's timing applies. A scheduled call is aligned instead, because a restart
    /// would cancel or repeat a run.</summary>
    public bool Replaces(LedgerEntry older) => !HasSameEffect(older) || (IsScheduledMessage && Writer != older.Writer);

    public bool IsNewerThan(long version, NodeId writer) =>
        Version > version || (Version == version && Writer > writer);
}
