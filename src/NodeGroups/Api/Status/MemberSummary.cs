using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>A member in a <see cref="ClusterStatus"/>. Immutable.</summary>
public sealed record MemberSummary
{
    /// <summary>Gets its id.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Gets its name.</summary>
    public required string Name { get; init; }

    /// <summary>Gets its address, or its last one.</summary>
    public required NodeAddress Address { get; init; }

    /// <summary>Gets its status.</summary>
    [JsonConverter(typeof(JsonStringEnumConverter<MemberStatus>))]
    public required MemberStatus Status { get; init; }

    /// <summary>Gets how long it has had this status, as the reporter saw it.</summary>
    public TimeSpan Since { get; init; }

    /// <summary>Gets why it failed; empty for other members.</summary>
    public string Cause { get; init; } = string.Empty;

    /// <summary>Gets its groups, without the built-in ones.</summary>
    public IReadOnlyList<GroupName> Groups { get; init; } = [];

    /// <summary>Gets its tags; see <see cref="Member.Tags"/>. Empty in reports of older nodes.</summary>
    public IReadOnlyDictionary<string, string> Tags
    {
        // Generated JSON metadata sets a property to null if the JSON lacks it.
        get => field ?? ReadOnlyDictionary<string, string>.Empty;
        init;
    }

    /// <summary>Gets the version of NodeGroups that it runs. Empty if it is old or has not answered.</summary>
    public string Version { get; init; } = string.Empty;

    /// <summary>Gets the version of its application. Empty if it is old or has not answered.</summary>
    public string ApplicationVersion { get; init; } = string.Empty;

    /// <summary>Gets how long it has been running; null if it has not answered.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <summary>Gets how long its latest answer took; null if it has not answered.</summary>
    public TimeSpan? RoundTrip { get; init; }

    /// <summary>Gets the calls that it handles a second, without those of the library; null if unknown.</summary>
    public double? CallsPerSecond { get; init; }

    /// <summary>Gets the messages that it drops a second; null if unknown.</summary>
    public double? DropsPerSecond { get; init; }

    /// <summary>Gets why it cannot write to its data folder; null if it has reported no such problem.</summary>
    public string? DataFolderProblem { get; init; }

    /// <summary>Gets the number of shared settings that its application rejects.</summary>
    public int RejectedSettings { get; init; }

    /// <summary>Gets the groups in which its work keeps failing; see <see cref="NodeStatus.FailingWork"/>.</summary>
    public IReadOnlyList<GroupName> FailingWork { get => field ?? []; init; }

    /// <summary>Gets whether it answers other members late; see <see cref="NodeStatus.SlowMembers"/>.</summary>
    public bool IsSlow { get; init; }
}
