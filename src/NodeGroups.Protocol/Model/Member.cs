using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>A node as other nodes see it. Immutable.</summary>
/// <remarks>
/// The member itself states everything but <see cref="Status"/>. It raises <see cref="Incarnation"/> when it joins or
/// leaves a group, and to refute a suspicion. Two records are equal only if they are the same object: compare
/// <see cref="Id"/> to find out whether they describe the same node.
/// </remarks>
/// <param name="id">The node's id; none only for a member of a defined group that has not been reached yet.</param>
/// <param name="name">The node's name; see <see cref="NameRules"/>. It need not be unique.</param>
/// <param name="address">The address at which it listens.</param>
/// <param name="status">Its state.</param>
/// <param name="incarnation">The version of the record, which only the member raises.</param>
/// <param name="groups">The live groups it has joined, in name order, without <c>all</c> and <c>local</c>.</param>
/// <exception cref="ArgumentNullException"><paramref name="name"/> or <paramref name="groups"/> is null.</exception>
public sealed class Member(
    NodeId id,
    string name,
    NodeAddress address,
    MemberStatus status,
    uint incarnation,
    IReadOnlyList<GroupName> groups)
{
    /// <summary>The tag that holds a node's zone. Released nodes cannot set it, so it also proves that a node
    /// relays.</summary>
    internal const string ZoneTag = "nodegroups.zone";

    /// <summary>Gets the node's id. A restarted node has a new one.</summary>
    public NodeId Id { get; } = id;

    /// <summary>Gets the node's name. It need not be unique.</summary>
    public string Name { get; } = name ?? throw new ArgumentNullException(nameof(name));

    /// <summary>Gets the address at which the node listens.</summary>
    public NodeAddress Address { get; } = address;

    /// <summary>Gets the state of the member as this node knows it.</summary>
    public MemberStatus Status { get; } = status;

    /// <summary>Gets the version of the record, which only the member raises.</summary>
    public uint Incarnation { get; } = incarnation;

    /// <summary>Gets the live groups it has joined, in name order, without the built-in ones.</summary>
    public IReadOnlyList<GroupName> Groups { get; } =
        groups ?? throw new ArgumentNullException(nameof(groups));

    /// <summary>Gets what the node states about itself, such as its role. Names and values are
    /// case-sensitive.</summary>
    /// <value>Empty at first: tags arrive shortly after their member, in a new view.</value>
    [JsonIgnore]
    public IReadOnlyDictionary<string, string> Tags
    {
        get;
        init => field = value ?? throw new ArgumentNullException(nameof(value));
    } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Gets a value indicating whether the member is alive or suspect, and so in views.</summary>
    [JsonIgnore]
    public bool IsPresent => Status is MemberStatus.Alive or MemberStatus.Suspect;

    /// <summary>Gets a value indicating whether the node stops, and only finishes its running work. The protocol treats it as
    /// any member, but other applications do not see it.</summary>
    internal bool IsDraining { get; } = groups.Count > 0 && groups.Contains(GroupName.Draining);

    /// <summary>Gets the node's zone; null if it has none, or its tags have not arrived.</summary>
    internal string? Zone => Tags.GetValueOrDefault(ZoneTag);

    /// <summary>Gets the id and address, to which messages can be sent.</summary>
    /// <returns>The peer.</returns>
    public Peer ToPeer() => new(Id, Address);

    /// <summary>Returns the record with another status.</summary>
    /// <param name="status">The status.</param>
    /// <returns>The new record.</returns>
    public Member With(MemberStatus status) => With(status, Incarnation);

    /// <summary>Returns the record with another status and incarnation.</summary>
    /// <param name="status">The status.</param>
    /// <param name="incarnation">The incarnation.</param>
    /// <returns>The new record.</returns>
    public Member With(MemberStatus status, uint incarnation) =>
        new(Id, Name, Address, status, incarnation, Groups) { Tags = Tags };

    /// <summary>Returns the record with other tags.</summary>
    internal Member With(IReadOnlyDictionary<string, string> tags) =>
        tags == Tags ? this : new(Id, Name, Address, Status, Incarnation, Groups) { Tags = tags };

    /// <summary>Returns the name, short id and address as text.</summary>
    /// <returns>For example <c>alpha(1f2e3d4c)@127.0.0.1:7400</c>.</returns>
    public override string ToString() =>
        Id.IsNone ? Address.ToString() : $"{(Name.Length == 0 ? "?" : Name)}({Id.ToShortString()})@{Address}";
}
