using NodeGroups.Protocol;

namespace NodeGroups.Processes;

/// <summary>The options of a child: the first line of its standard input.</summary>
internal sealed record ChildStart
{
    /// <summary>The form of a line without keys. A child refuses to start if it does not know the form.</summary>
    public const int PlainVersion = 1;

    /// <summary>The form of a line with keys: older children would ignore them, and start without encryption.</summary>
    public const int SecuredVersion = 2;

    public required int Version { get; init; }

    /// <summary>Gets the secrets by which the child proves its identity once.</summary>
    public required ChildProof Proof { get; init; }

    public required NodeId Parent { get; init; }

    public required string Name { get; init; }

    public required NodeAddress Listen { get; init; }

    /// <summary>Gets the address for other nodes; null for the one listened at.</summary>
    public NodeAddress? Advertise { get; init; }

    public required IReadOnlyList<NodeAddress> Seeds { get; init; }

    public required string ClusterId { get; init; }

    public string? Zone { get; init; }

    public required TimeSpan JoinTimeout { get; init; }

    public required MembershipSettings Membership { get; init; }

    public required GossipSettings Gossip { get; init; }

    public required TransportLimits Transport { get; init; }

    public ClusterSecurity? Security { get; init; }

    public GroupOptionsData? GroupDefaults { get; init; }

    public ulong? RandomSeed { get; init; }

    public GroupStart? Group { get; init; }

    public string? StartAction { get; init; }

    public string? StartArgument { get; init; }

    public bool AllowRemoteStop { get; init; }

    /// <summary>Never the secrets.</summary>
    public override string ToString() => $"start of {Name}";
}

/// <summary>The group that a child enters.</summary>
/// <param name="Name">The group.</param>
/// <param name="Options">How rumors spread in it.</param>
/// <param name="Members">The members of a defined group; null for a live group, which the child joins.</param>
internal sealed record GroupStart(GroupName Name, GroupOptionsData Options, IReadOnlyList<NodeAddress>? Members);
