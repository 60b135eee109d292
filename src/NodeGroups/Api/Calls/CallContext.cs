namespace NodeGroups;

/// <summary>Describes the call that a handler serves.</summary>
/// <param name="Caller">The node that made the call.</param>
/// <param name="CallerAddress">The caller's address. It is missing for a call by gossip whose caller is not in this
/// node's view.</param>
/// <param name="Group">The group that the caller addressed; the default value for a call to one node.</param>
/// <param name="Method">The method's name.</param>
/// <param name="Rumor">The ID of a call by gossip, or null for a direct call.</param>
public readonly record struct CallContext(
    NodeId Caller, NodeAddress CallerAddress, GroupName Group, string Method, RumorId? Rumor)
{
    /// <summary>Gets a value indicating whether the method was invoked by gossip. If so, the result is
    /// discarded.</summary>
    public bool IsGossip => Rumor is not null;

    /// <summary>Gets the name in the caller's verified certificate. With a cluster key, this is the
    /// <see cref="NodeOptions.Name"/> that the caller chose for itself.</summary>
    /// <value>Null if the certificate has no such name, if the caller's connection is not encrypted, and for a call by
    /// gossip.</value>
    /// <remarks>With your own certificates, this is the name that the certificate authority certified. The name is the
    /// certificate's common name. If the certificate has no common name and exactly one URI, the name is that
    /// URI.</remarks>
    public string? CallerName { get; init; }

    /// <summary>Gets a value indicating whether the call is known to have been sent before this application started.
    /// This applies only to calls by gossip; see <see cref="Rumor{T}.IsHistory"/>.</summary>
    public bool IsHistory { get; init; }

    /// <summary>Gets how many hops a gossiped invocation made.</summary>
    internal int Hops { get; init; }
}
