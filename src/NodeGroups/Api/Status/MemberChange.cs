using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>A change of a cluster's members in a <see cref="ClusterStatus"/>. Immutable.</summary>
/// <param name="Number">The sequence number of the change on the reporting node, starting at 1.</param>
/// <param name="Kind">What happened.</param>
/// <param name="Id">The member's ID.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Address">The member's address.</param>
/// <param name="Age">How long ago the reporting node noticed the change.</param>
/// <param name="Cause">Why the member failed; empty for other changes.</param>
public sealed record MemberChange(
    long Number,
    [property: JsonConverter(typeof(JsonStringEnumConverter<MemberChangeKind>))] MemberChangeKind Kind,
    NodeId Id,
    string Name,
    NodeAddress Address,
    TimeSpan Age,
    string Cause);

/// <summary>The kinds of <see cref="MemberChange"/>.</summary>
public enum MemberChangeKind
{
    /// <summary>A member joined.</summary>
    Joined = 0,

    /// <summary>A member stopped responding, and became suspect.</summary>
    Suspected = 1,

    /// <summary>A suspect or failed member responded again.</summary>
    Returned = 2,

    /// <summary>A member failed.</summary>
    Failed = 3,

    /// <summary>A member left.</summary>
    Left = 4,
}
