using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Remembers the certificate identity with which each node id has connected, so that another node cannot
/// impersonate that id. Thread-safe.</summary>
/// <remarks>Node ids are random and never reused, so the oldest entries can be forgotten. Each entry also records which
/// cluster key the node's last connection used.</remarks>
internal sealed class PeerIdentities
{
    private const int Limit = 65_536;
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, KnownIdentity> _identities = [];
    private readonly Queue<NodeId> _order = new();

    /// <summary>Returns the key that a node used last: a key id or <see cref="PeerProof.Plain"/>; null if there was no
    /// connection to it.</summary>
    public string? KeyIdOf(NodeId id)
    {
        lock (_gate)
        {
            return _identities.GetValueOrDefault(id).KeyId;
        }
    }

    /// <summary>Returns the name in a node's certificate. Returns null if there is no name, or if the node's first
    /// connection was unencrypted, because an impostor could have opened that connection.</summary>
    public string? NameOf(NodeId id)
    {
        lock (_gate)
        {
            return _identities.GetValueOrDefault(id).Name;
        }
    }

    /// <summary>Checks that a peer has the same identity as in earlier connections with its id, and records
    /// it.</summary>
    /// <param name="id">The id that the peer claims.</param>
    /// <param name="proof">The proof of its connection.</param>
    /// <returns>The reason to refuse the peer; null if there is none.</returns>
    public string? Check(NodeId id, PeerProof proof)
    {
        lock (_gate)
        {
            bool isNew = !_identities.TryGetValue(id, out KnownIdentity before);
            if (isNew)
            {
                _order.Enqueue(id);
                if (_order.Count > Limit)
                {
                    _identities.Remove(_order.Dequeue());
                }
            }
            else if (before.Identity is not null && before.Identity != proof.Identity)
            {
                return proof.Identity is null
                    ? "the same node ID connected with a key before, but now connects without one."
                    : PrintableText.From($"the node ID belongs to '{before.Identity}', not to '{proof.Identity}'.");
            }

            _identities[id] = new KnownIdentity(proof.Identity, proof.KeyId, isNew ? proof.Name : before.Name);
            return null;
        }
    }

    private readonly record struct KnownIdentity(string? Identity, string? KeyId, string? Name);
}
