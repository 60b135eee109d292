namespace NodeGroups.Gossip;

/// <summary>How far origins had counted for which this node keeps no log any more. If one returns, its earlier rumors
/// must not count as lost.</summary>
internal sealed class FormerFloors
{
    private const int Limit = 1024;
    private readonly OrderedDictionary<NodeId, ulong> _floors = [];

    /// <summary>Gets the origins and their floors, the oldest first.</summary>
    public IEnumerable<KeyValuePair<NodeId, ulong>> All => _floors;

    /// <summary>Gets an origin's floor; 0 if it is unknown.</summary>
    public ulong Of(NodeId origin) => _floors.GetValueOrDefault(origin);

    /// <summary>Remembers a floor, and forgets the oldest one beyond the limit.</summary>
    public void Add(NodeId origin, ulong floor)
    {
        if (floor > Of(origin))
        {
            _floors[origin] = floor;
        }

        if (_floors.Count > Limit)
        {
            _floors.RemoveAt(0);
        }
    }

    /// <summary>Removes and returns an origin's floor; 0 if it is unknown.</summary>
    public ulong Take(NodeId origin) => _floors.Remove(origin, out ulong floor) ? floor : 0;
}
