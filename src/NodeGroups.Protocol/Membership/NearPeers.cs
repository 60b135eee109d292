using System.Runtime.InteropServices;

namespace NodeGroups.Protocol.Membership;

/// <summary>The members of a large cluster whose probe or answer has arrived lately. At rest these are the
/// neighbours.</summary>
/// <remarks>The neighbours alone would not do: a node that is cut off from them stays a member through its helpers, and
/// must get its messages from those. Nor would all connected peers: every node is connected to its seed node, and would
/// keep that connection in use for ever.</remarks>
internal sealed class NearPeers
{
    /// <summary>For how many probe intervals a peer stays near. A round of the neighbours takes eight.</summary>
    public const int Intervals = 20;

    private const int Enough = 5;
    private const int Limit = SpareConnections.Kept;

    /// <summary>The peers, the latest last.</summary>
    private readonly List<(NodeId Id, MonotonicTime Until)> _peers = [];

    /// <summary>Whether there are enough to take the place of the connected peers. After joining there are
    /// not.</summary>
    public bool AreEnough => _peers.Count >= Enough;

    /// <summary>Adds a peer, or keeps it longer.</summary>
    public void Add(NodeId id, MonotonicTime until)
    {
        Remove(id);
        if (_peers.Count == Limit)
        {
            _peers.RemoveAt(0);
        }

        _peers.Add((id, until));
    }

    /// <summary>Returns whether a peer is near.</summary>
    public bool Contains(NodeId id) => _peers.Exists(peer => peer.Id == id);

    /// <summary>Removes a peer.</summary>
    public void Remove(NodeId id) => _peers.RemoveAll(peer => peer.Id == id);

    /// <summary>Removes the peers whose time is over.</summary>
    public void Expire(MonotonicTime now)
    {
        while (_peers is [var oldest, ..] && oldest.Until <= now)
        {
            _peers.RemoveAt(0);
        }
    }

    /// <summary>Draws a peer; there must be one.</summary>
    public NodeId Draw(DeterministicRandom random) => _peers[random.NextInt32(_peers.Count)].Id;

    /// <summary>Draws distinct present members, except one.</summary>
    public List<Member> Draw(int count, MemberTable table, NodeId except, DeterministicRandom random)
    {
        List<Member> members = new(_peers.Count);
        foreach ((NodeId id, _) in _peers)
        {
            if (id != except && table.Find(id) is { IsPresent: true } member)
            {
                members.Add(member);
            }
        }

        random.Shuffle(CollectionsMarshal.AsSpan(members));
        return members.Count > count ? members[..count] : members;
    }
}
