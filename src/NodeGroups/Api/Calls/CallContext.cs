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

    /// <summary>Gets the name in the caller's verified certificate: its common name, or else its only URI. With a
    /// cluster key, this is the <see cref="NodeOptions.Name"/> that the caller chose, and with your own certificates,
    /// it is the name that the authority certified.</summary>
    /// <value>Null if the certificate has no such name, if the caller's connection is not encrypted, and for a call by
    /// gossip.</value>
    public string? CallerName { get; init; }

    /// <summary>Gets a value indicating whether a call by gossip is known to have been sent before this application
    /// started; see <see cref="Rumor{T}.IsHistory"/>.</summary>
    public bool IsHistory { get; init; }

    /// <summary>Gets how many hops a gossiped invocation made.</summary>
    internal int Hops { get; init; }
}
