namespace NodeGroups.Gossip;

/// <summary>Remembers the last known sequence number (low watermark) of up to 1,024 origins for which this node has no
/// log. If such an origin returns, its earlier rumors must not be reported as lost.</summary>
internal sealed class FormerFloors
{
    private const int Limit = 1024;
    private const int LatestShared = 64;
    private readonly OrderedDictionary<NodeId, ulong> _floors = [];

    /// <summary>The origins whose losses this node has counted itself. The other watermarks come from peers.</summary>
    private readonly HashSet<NodeId> _counted = [];

    /// <summary>Gets the watermarks that a joining node needs, the oldest first: those of origins still in the cluster,
    /// and of the latest others, which may only be partitioned. Sending all would make joins ever more
    /// expensive.</summary>
    public IEnumerable<KeyValuePair<NodeId, ulong>> FindShared(Predicate<NodeId> isPresent) =>
        _floors.Where((former, index) => index >= _floors.Count - LatestShared || isPresent(former.Key));

    /// <summary>Gets an origin's watermark; 0 if it is unknown.</summary>
    public ulong Of(NodeId origin) => _floors.GetValueOrDefault(origin);

    /// <summary>Remembers a watermark, and forgets the oldest one beyond the limit.</summary>
    /// <param name="origin">The origin.</param>
    /// <param name="floor">Its watermark.</param>
    /// <param name="wasCounted">Whether this node has counted the origin's losses up to there.</param>
    public void Add(NodeId origin, ulong floor, bool wasCounted = false)
    {
        // A peer's watermark must not replace this node's own, because the rumors between them are lost here.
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

    /// <summary>Removes and returns an origin's watermark, which is 0 if it is unknown.</summary>
    public (ulong Floor, bool WasCounted) Take(NodeId origin) =>
        (_floors.Remove(origin, out ulong floor) ? floor : 0, _counted.Remove(origin));

    /// <summary>Stops counting losses when this node leaves the group. Rumors published during its absence are not
    /// lost.</summary>
    public void EndCounts() => _counted.Clear();
}
