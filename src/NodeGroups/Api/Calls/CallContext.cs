namespace NodeGroups;

/// <summary>Describes the call that a handler serves.</summary>
/// <param name="Caller">The node that called, or that published the invocation.</param>
/// <param name="CallerAddress">The caller's address. It is missing if the publisher of a gossiped invocation is not in
/// view.</param>
/// <param name="Group">The group that the caller addressed; the default value for a call to one node.</param>
/// <param name="Method">The method's name.</param>
/// <param name="Rumor">The id of a gossiped invocation; null for a call.</param>
public readonly record struct CallContext(
    NodeId Caller, NodeAddress CallerAddress, GroupName Group, string Method, RumorId? Rumor)
{
    /// <summary>Gets a value indicating whether the method was invoked by gossip. The result is discarded
    /// then.</summary>
    public bool IsGossip => Rumor is not null;

    /// <summary>Gets the name in the certificate that the caller proved to have: its common name, or else its only URI.
    /// With a cluster key, this is the <see cref="NodeOptions.Name"/> that the caller chose; with certificates of your
    /// own, what the authority certified.</summary>
    /// <value>Null if the certificate has neither, if the caller's connection is not encrypted, and for a gossiped
    /// invocation.</value>
    public string? CallerName { get; init; }

    /// <summary>Gets a value indicating whether a gossiped invocation is known to be older than this application; see
    /// <see cref="Rumor{T}.IsHistory"/>.</summary>
    public bool IsHistory { get; init; }

    /// <summary>Gets how many hops a gossiped invocation made.</summary>
    internal int Hops { get; init; }
}
