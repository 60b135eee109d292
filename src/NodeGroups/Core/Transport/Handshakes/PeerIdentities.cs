using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Remembers the proofs of nodes, so that no other node can use their ids. Thread-safe.</summary>
/// <remarks>Ids are random and never used again, so the oldest proofs can be forgotten.</remarks>
internal sealed class PeerIdentities
{
    private const int Limit = 65_536;
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, Shown> _shown = [];
    private readonly Queue<NodeId> _order = new();

    /// <summary>Returns the key that a node used last: a key id or <see cref="PeerProof.Plain"/>; null if there was no
    /// connection to it.</summary>
    public string? KeyIdOf(NodeId id)
    {
        lock (_gate)
        {
            return _shown.GetValueOrDefault(id).KeyId;
        }
    }

    /// <summary>Returns the name in a node's certificate; null if the node has none, or if its first connection had no
    /// encryption: another node may have opened that one under this id.</summary>
    public string? NameOf(NodeId id)
    {
        lock (_gate)
        {
            return _shown.GetValueOrDefault(id).Name;
        }
    }

    /// <summary>Compares the proof of a peer with that of the same node before, and remembers it.</summary>
    /// <param name="id">The id that the peer claims.</param>
    /// <param name="proof">The proof of its connection.</param>
    /// <returns>The reason to refuse it; null if there is none.</returns>
    public string? Check(NodeId id, PeerProof proof)
    {
        lock (_gate)
        {
            bool isNew = !_shown.TryGetValue(id, out Shown before);
            if (isNew)
            {
                _order.Enqueue(id);
                if (_order.Count > Limit)
                {
                    _shown.Remove(_order.Dequeue());
                }
            }
            else if (before.Identity is not null && before.Identity != proof.Identity)
            {
                return proof.Identity is null
                    ? "the same node ID connected with a key before, but now connects without one."
                    : PrintableText.From($"the node ID belongs to '{before.Identity}', not to '{proof.Identity}'.");
            }

            _shown[id] = new Shown(proof.Identity, proof.KeyId, isNew ? proof.Name : before.Name);
            return null;
        }
    }

    private readonly record struct Shown(string? Identity, string? KeyId, string? Name);
}
