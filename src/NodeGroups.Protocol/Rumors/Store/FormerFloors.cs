namespace NodeGroups.Gossip;

/// <summary>How far origins had counted for which this node keeps no log any more. If one returns, its earlier rumors
/// must not count as lost.</summary>
internal sealed class FormerFloors
{
    private const int Limit = 1024;
    private const int LatestShared = 64;
    private readonly OrderedDictionary<NodeId, ulong> _floors = [];

    /// <summary>The origins whose losses this node has counted itself. Of the others it has only been told.</summary>
    private readonly HashSet<NodeId> _counted = [];

    /// <summary>Gets the floors that a joining node needs, the oldest first: of the origins that are still in the
    /// cluster, and of the latest others, which may only be cut off. With all, a join would cost ever more.</summary>
    public IEnumerable<KeyValuePair<NodeId, ulong>> FindShared(Predicate<NodeId> isPresent) =>
        _floors.Where((former, index) => index >= _floors.Count - LatestShared || isPresent(former.Key));

    /// <summary>Gets an origin's floor; 0 if it is unknown.</summary>
    public ulong Of(NodeId origin) => _floors.GetValueOrDefault(origin);

    /// <summary>Remembers a floor, and forgets the oldest one beyond the limit.</summary>
    /// <param name="origin">The origin.</param>
    /// <param name="floor">Its floor.</param>
    /// <param name="wasCounted">Whether this node has counted the origin's losses up to there.</param>
    public void Add(NodeId origin, ulong floor, bool wasCounted = false)
    {
        // Another node's floor must not move this node's own: the rumors between them are its loss.
        if (floor > Of(origin) && !_counted.Contains(origin))
        {
            _floors[origin] = floor;
            if (wasCounted)
            {
                _counted.Add(origin);
            }
        }

        if (_floors.Count > Limit)
        {
            _counted.Remove(_floors.GetAt(0).Key);
            _floors.RemoveAt(0);
        }
    }

    /// <summary>Removes and returns an origin's floor, which is 0 if it is unknown.</summary>
    public (ulong Floor, bool WasCounted) Take(NodeId origin) =>
        (_floors.Remove(origin, out ulong floor) ? floor : 0, _counted.Remove(origin));

    /// <summary>Ends all counts, as this node leaves the group: what is published meanwhile is not its loss.</summary>
    public void EndCounts() => _counted.Clear();
}
