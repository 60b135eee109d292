using System.Runtime.InteropServices;

namespace NodeGroups.Protocol.Membership;

/// <summary>The members of a large cluster from which a probe or an answer to a probe has recently arrived. Gossip
/// prefers these peers. In a stable cluster, they are the node's neighbours.</summary>
/// <remarks>
/// <para>Gossip cannot use only the neighbours. A node that is partitioned from its neighbours stays a member, because
/// other members answer and forward indirect probes for it. The node must then get its messages from those
/// members.</para>
/// <para>Gossip cannot use all connected peers either, because every node's connection to its seed node would stay in
/// use forever.</para>
/// </remarks>
internal sealed class RecentlyProbedPeers
{
    /// <summary>How long a peer is kept, in probe intervals. Probing all neighbours once takes eight
    /// intervals.</summary>
    public const int RetentionIntervals = 20;

    private const int Enough = 5;
    private const int Limit = SpareConnections.Kept;

    /// <summary>The peers, the latest last.</summary>
    private readonly List<(NodeId Id, MonotonicTime Until)> _peers = [];

    /// <summary>Whether there are enough peers to use them instead of the connected peers. Right after joining, there
    /// are too few.</summary>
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

    public bool Contains(NodeId id) => _peers.Exists(peer => peer.Id == id);

    public void Remove(NodeId id) => _peers.RemoveAll(peer => peer.Id == id);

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
