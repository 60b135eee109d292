using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The state for serving one large payload to other members: which members wait for a chunk, how many chunks each
/// member was sent, and which chunks the origin currently offers.
/// </summary>
internal sealed class ChunkOffers(ChunkStore chunks, int count, MonotonicTime created)
{
    private static readonly TimeSpan ShortestRefusalDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestRefusalDuration = TimeSpan.FromSeconds(16);
    private static readonly TimeSpan ExtraCopyInterval = TimeSpan.FromSeconds(10);
    private readonly Dictionary<int, List<NodeId>> _waiters = [];
    private readonly Dictionary<NodeId, int> _waiting = [];
    private readonly Dictionary<NodeId, int> _served = [];
    private readonly (NodeId To, MonotonicTime Since, TimeSpan Pause)[] _given =
        new (NodeId To, MonotonicTime Since, TimeSpan Pause)[chunks.Held.IsFull ? count : 0];

    /// <summary>
    /// Gets the chunks that were sent at least once, if this node published the payload; otherwise null. A payload
    /// counts as published here if it is complete from the start.
    /// </summary>
    public ChunkMap? Sent { get; } = chunks.Held.IsFull ? new ChunkMap(count) : null;

    /// <summary>Returns whether this node offers a chunk to a member that requests it outside the trees.</summary>
    /// <remarks>
    /// The origin has every chunk first, so all members would request from it whenever the trees are slow. After the
    /// origin has sent a chunk to one member, it therefore refuses other members for a time, which doubles from 1 to 16
    /// seconds. They can fetch the chunk from the first member.
    /// </remarks>
    public bool Includes(int chunk, NodeId to, GossipMembers members, MonotonicTime now)
    {
        if (Sent is null)
        {
            return chunks.Held.Has(chunk);
        }

        (NodeId last, MonotonicTime since, TimeSpan pause) = _given[chunk];
        return last == to || now - since >= pause || members.IndexOf(last) < 0;
    }

    /// <summary>Gets the bitmap of the chunks that this node offers to a member outside the trees.</summary>
    public ulong[] ToWords(NodeId to, GossipMembers members, MonotonicTime now)
    {
        ChunkMap offered = new(count);
        for (int i = 0; i < count; i++)
        {
            if (Includes(i, to, members, now))
            {
                offered.TryAdd(i);
            }
        }

        return offered.ToWords();
    }

    /// <summary>Registers a member that waits for a chunk.</summary>
    /// <returns>False if the member already waits for too many chunks.</returns>
    public bool TryWait(NodeId member, int chunk)
    {
        int waiting = _waiting.GetValueOrDefault(member);
        if (waiting >= 2 * ProtocolLimits.ChunksPerPull)
        {
            return false;
        }

        if (!_waiters.TryGetValue(chunk, out List<NodeId>? members))
        {
            _waiters.Add(chunk, members = []);
        }

        if (!members.Contains(member))
        {
            members.Add(member);
            _waiting[member] = waiting + 1;
        }

        return true;
    }

    /// <summary>Removes and returns the members that wait for a chunk.</summary>
    public List<NodeId> TakeWaiters(int chunk)
    {
        if (!_waiters.Remove(chunk, out List<NodeId>? members))
        {
            return [];
        }

        foreach (NodeId member in members)
        {
            _waiting[member]--;
        }

        return members;
    }

    /// <summary>Records that a chunk is sent to a member.</summary>
    /// <returns>False if the member has already been sent about eight copies of the payload, and one more for every ten
    /// seconds of its age.</returns>
    public bool TrySend(NodeId member, int chunk, MonotonicTime now)
    {
        // The limit must grow, because a node that was starved spends it on the repeated requests in its queue.
        long copies = 8 + (long)((now - created) / ExtraCopyInterval);
        int served = _served.GetValueOrDefault(member);
        if (served >= 64 + (copies * count))
        {
            return false;
        }

        _served[member] = served + 1;
        if (Sent is not null)
        {
            TimeSpan pause = TimeSpan.Min(2 * _given[chunk].Pause, LongestRefusalDuration);
            _given[chunk] = (member, now, TimeSpan.Max(pause, ShortestRefusalDuration));
        }

        return true;
    }
}
