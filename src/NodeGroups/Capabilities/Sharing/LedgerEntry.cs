using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>An entry of a group's ledger: an active service, a running schedule, or the removal of either.</summary>
/// <remarks>The higher version wins, and between equal versions the greater writer, so members agree in whatever order
/// entries reach them.</remarks>
internal sealed record LedgerEntry
{
    public const string ServicePrefix = "service:";

    public const string SchedulePrefix = "schedule:";

    /// <summary>Gets <c>service:</c> and the service's name, or <c>schedule:</c> and the schedule's id.</summary>
    public required string Key { get; init; }

    public long Version { get; init; }

    public NodeId Writer { get; init; }

    /// <summary>Gets the active service, if the entry states one.</summary>
    public ServiceData? Service { get; init; }

    /// <summary>Gets the running schedule, if the entry states one.</summary>
    public ScheduleData? Schedule { get; init; }

    /// <summary>Gets how long ago the service or schedule was removed, when the entry is sent. So all members delete
    /// the entry at the same time, and none returns it to a member that has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Age { get; init; }

    public bool IsRemoved => Service is null && Schedule is null;

    [JsonIgnore]
    public bool IsScheduledMessage => Schedule is { Kind: ScheduleKind.Gossip };

    public static string KeyOf(string service) => ServicePrefix + service;

    public static string KeyOf(ScheduleId schedule) => SchedulePrefix + schedule;

    /// <summary>Returns whether another entry under the same key has the same effect, from any author.</summary>
    public bool StatesSame(LedgerEntry other) => this switch
    {
        { Service: { } service } => other.Service?.IsSameAs(service) == true,
        { Schedule: { } schedule } => other.Schedule?.IsSameAs(schedule) == true,
        _ => other.IsRemoved,
    };

    /// <summary>Returns whether the schedule that runs for an older entry under the same key has to start anew. Two creators of
    /// a scheduled message have two rhythms, of which the winner's counts. A scheduled call is aligned instead, because a new start
    /// would cancel or repeat a run.</summary>
    public bool Replaces(LedgerEntry older) => !StatesSame(older) || (IsScheduledMessage && Writer != older.Writer);

    public bool IsNewerThan(long version, NodeId writer) =>
        Version > version || (Version == version && Writer > writer);
}
