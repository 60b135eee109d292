using System.Runtime.InteropServices;

namespace NodeGroups.Protocol.Membership;

/// <summary>
/// Remembers for up to seven days the addresses of members that stopped responding. These members may still be running
/// behind a network partition, and no seed node may be left to reunite the cluster, so the addresses are contacted
/// until a node answers.
/// </summary>
/// <remarks>Each address is stored once, so that a process in a crash loop does not evict other addresses. Joining
/// nodes receive the addresses with their ages.</remarks>
internal sealed class LostAddresses(DeterministicRandom random)
{
    /// <summary>The maximum number of addresses. Beyond it, a new address replaces a random entry.</summary>
    public const int Limit = 256;

    private static readonly TimeSpan s_retention = TimeSpan.FromDays(7);
    private readonly List<(NodeAddress Address, NodeId Id, MonotonicTime End)> _lost = [];

    public int Count => _lost.Count;

    /// <summary>The ids of those lost members that this node has known itself.</summary>
    public IEnumerable<NodeId> Ids => _lost.Select(static lost => lost.Id).Where(static id => !id.IsNone);

    /// <summary>Adds a member that was lost some time ago. It has no id if another node has reported it.</summary>
    public void Add(NodeAddress address, NodeId id, TimeSpan age, MonotonicTime now)
    {
        if (age < TimeSpan.Zero || age >= s_retention)
        {
            return;
        }

        int index = _lost.FindIndex(lost => lost.Address == address);
        NodeId knownId = id.IsNone && index >= 0 ? _lost[index].Id : id;
        (NodeAddress, NodeId, MonotonicTime) entry = (address, knownId, now + (s_retention - age));
        if (index >= 0 || _lost.Count >= Limit)
        {
            _lost[index >= 0 ? index : random.NextInt32(Limit)] = entry;
        }
        else
        {
            _lost.Add(entry);
        }
    }

    /// <summary>Removes the address of a member that left the cluster.</summary>
    public void Remove(NodeAddress address) => _lost.RemoveAll(lost => lost.Address == address);

    /// <summary>Draws distinct addresses, except those that a present member has and those lost too long ago.</summary>
    public LostMember[] Draw(int count, MemberTable table, MonotonicTime now)
    {
        _lost.RemoveAll(lost => lost.End <= now || table.FindPresent(lost.Address) is not null);
        random.Shuffle(CollectionsMarshal.AsSpan(_lost));
        return [.. _lost.Take(count).Select(lost => new LostMember(lost.Address, s_retention - (lost.End - now)))];
    }
}
