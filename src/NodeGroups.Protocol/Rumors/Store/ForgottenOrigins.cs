namespace NodeGroups.Gossip;

/// <summary>Remembers the last known sequence number of up to 1,024 origins for which this node keeps no
/// <see cref="OriginLog"/>, usually because they have left. If such an origin returns, its earlier rumors must not be
/// reported as lost.</summary>
internal sealed class ForgottenOrigins
{
    private const int Limit = 1024;
    private const int LatestShared = 64;
    private readonly OrderedDictionary<NodeId, ulong> _watermarks = [];

    /// <summary>The origins whose losses this node has counted itself. The other watermarks come from peers.</summary>
    private readonly HashSet<NodeId> _counted = [];

    /// <summary>Gets the watermarks that a joining node needs, the oldest first: those of origins still in the cluster,
    /// and of the latest others, which may only be partitioned. Sending all would make joins ever more
    /// expensive.</summary>
    public IEnumerable<KeyValuePair<NodeId, ulong>> FindShared(Predicate<NodeId> isPresent) =>
        _watermarks.Where((former, index) => index >= _watermarks.Count - LatestShared || isPresent(former.Key));

    /// <summary>Gets an origin's watermark; 0 if it is unknown.</summary>
    public ulong WatermarkOf(NodeId origin) => _watermarks.GetValueOrDefault(origin);

    /// <summary>Remembers a watermark, and forgets the oldest one beyond the limit.</summary>
    /// <param name="origin">The origin.</param>
    /// <param name="watermark">Its watermark.</param>
    /// <param name="wasCounted">Whether this node has counted the origin's losses up to there.</param>
    public void Add(NodeId origin, ulong watermark, bool wasCounted = false)
    {
        // A peer's watermark must not replace this node's own, because the rumors between them are lost here.
        if (watermark > WatermarkOf(origin) && !_counted.Contains(origin))
        {
            _watermarks[origin] = watermark;
            if (wasCounted)
            {
                _counted.Add(origin);
            }
        }

        if (_watermarks.Count > Limit)
        {
            _counted.Remove(_watermarks.GetAt(0).Key);
            _watermarks.RemoveAt(0);
        }
    }

    /// <summary>Removes and returns an origin's watermark, which is 0 if it is unknown.</summary>
    public (ulong Floor, bool WasCounted) Take(NodeId origin) =>
        (_watermarks.Remove(origin, out ulong watermark) ? watermark : 0, _counted.Remove(origin));

    /// <summary>Stops counting losses when this node leaves the group. Rumors published during its absence are not
    /// lost.</summary>
    public void EndCounts() => _counted.Clear();
}
