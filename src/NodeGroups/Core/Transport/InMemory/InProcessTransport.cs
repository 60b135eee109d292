using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The members of <see cref="IInspectableTransport"/> for a transport whose frames never leave the process. It
/// has no keys, and its nodes listen where they say.</summary>
internal abstract class InProcessTransport
{
    public virtual IReadOnlyList<string> AcceptedKeys => [];

    public virtual IReadOnlyList<ConnectionRefusal> Refusals => [];

    public virtual string? CredentialProblem => null;

    public virtual string? DistrustAt(NodeAddress address) => null;

    public virtual string? KeyIdOf(NodeId id) => null;

    public virtual string? ProvenNameOf(NodeId id) => null;

    public virtual Task<bool> IsReachableAsync(Peer member) => Task.FromResult(true);

    public virtual Task<NodeId?> QueryAsync(NodeAddress address) => Task.FromResult<NodeId?>(null);
}
