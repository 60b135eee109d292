namespace NodeGroups.Gossip;

/// <summary>
/// The rumors that a strategy still resends in each round (hot rumors), oldest first. When the list is full, it drops
/// the oldest rumors.
/// </summary>
internal sealed class HotRumorList
{
    private const int Limit = 4096;
    private readonly List<RumorId> _rumors = [];
    private int _kept;

    public int Count => _rumors.Count;

    public RumorId this[int index] => _rumors[index];

    public void Add(in RumorId rumor)
    {
        if (_rumors.Count >= Limit)
        {
            _rumors.RemoveRange(0, Limit / 4);
        }

        _rumors.Add(rumor);
    }

    /// <summary>
    /// Keeps a rumor after the current pass over the list. Calls must be in ascending order of index.
    /// </summary>
    public void Keep(int index) => _rumors[_kept++] = _rumors[index];

    /// <summary>Ends a pass and removes the rumors that were not kept.</summary>
    /// <returns>Whether any rumor is left.</returns>
    public bool EndPass()
    {
        _rumors.RemoveRange(_kept, _rumors.Count - _kept);
        _kept = 0;
        return _rumors.Count > 0;
    }
}
