namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Stores the 64 bits of state that a node's gossip strategy can keep for each member, for all nodes of an
/// <see cref="EngineTrial"/>. A node's first eight members are in packed arrays, and further members in a dictionary.
/// </summary>
internal sealed class MemberStates(int nodes)
{
    private const int Stride = 8;
    private const int ChunkLength = 1024;
    private readonly List<ulong[]> _chunks = [];
    private readonly Dictionary<(int Node, int Member), int> _further = [];
    private int[]? _members;
    private ulong[]? _states;

    public void Reset()
    {
        Array.Clear(_members ?? []);
        Array.Clear(_states ?? []);
        _further.Clear();
        _chunks.Clear();
    }

    /// <summary>Gets the state that a node keeps for a member. The reference stays valid.</summary>
    public ref ulong this[int node, int member]
    {
        get
        {
            _members ??= new int[(long)nodes * Stride];
            _states ??= new ulong[_members.Length];
            int start = node * Stride;
            for (int i = start; i < start + Stride; i++)
            {
                if (_members[i] == 0)
                {
                    _members[i] = member + 1;
                }

                if (_members[i] == member + 1)
                {
                    return ref _states[i];
                }
            }

            return ref Further(node, member);
        }
    }

    private ref ulong Further(int node, int member)
    {
        if (!_further.TryGetValue((node, member), out int index))
        {
            index = _further.Count;
            _further.Add((node, member), index);
            if (index % ChunkLength == 0)
            {
                _chunks.Add(new ulong[ChunkLength]);
            }
        }

        return ref _chunks[index / ChunkLength][index % ChunkLength];
    }
}
