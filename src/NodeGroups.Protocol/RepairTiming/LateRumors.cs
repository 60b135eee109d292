using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Detects that a missing rumor is <em>late</em>: so many newer rumors have arrived that other members may
/// soon evict it. Flow control then pauses the publishers. A rumor is not late if its origin retains it until this node
/// acknowledges it.</summary>
/// <remarks>
/// All members retain about the same amount, so this node can judge by its own store. A rumor is late when the rumors
/// stored since it was first missed take a quarter of the retention limits. The other three quarters leave time for
/// rumors in flight, and for the repair.
/// </remarks>
internal sealed class LateRumors
{
    private const int Limit = 32_768;
    private const int UsualCapacity = 1024;
    private const double LateShare = 0.25;
    private const double RecoveredShare = 0.125;
    private readonly Queue<(NodeId Origin, ulong Sequence, double Since)> _missing = new();
    private double _stored;
    private bool _isAny;

    /// <summary>Gets the rumor that has been missing for longest, as of the last <see cref="IsAny"/>.</summary>
    public (NodeId Origin, ulong Sequence) Oldest =>
        _missing.TryPeek(out (NodeId Origin, ulong Sequence, double Since) oldest)
            ? (oldest.Origin, oldest.Sequence)
            : default;

    /// <summary>Counts a stored rumor.</summary>
    /// <param name="share">The part of the limits that it takes.</param>
    public void OnStored(double share) => _stored += share;

    /// <summary>Adds a rumor that is missing from now on.</summary>
    public void Add(NodeId origin, ulong sequence)
    {
        if (_missing.Count < Limit)
        {
            _missing.Enqueue((origin, sequence, _stored));
        }
    }

    /// <summary>Returns whether any rumor is late. With hysteresis, the result stays true until the oldest missing
    /// rumor is less than an eighth of the retention behind.</summary>
    /// <param name="missing">The rumors that are still missing.</param>
    /// <param name="isKeptByOrigin">Returns whether an origin keeps its rumors until this node has them.</param>
    public bool IsAny(MissingRumors missing, Predicate<NodeId> isKeptByOrigin)
    {
        while (_missing.TryPeek(out (NodeId Origin, ulong Sequence, double Since) oldest)
            && (!missing.Contains(oldest.Origin, oldest.Sequence) || isKeptByOrigin(oldest.Origin)))
        {
            _missing.Dequeue();
        }

        if (_missing.Count == 0 && _missing.Capacity > UsualCapacity)
        {
            _missing.TrimExcess();
        }

        _isAny = HasMissed(_isAny ? RecoveredShare : LateShare);
        return _isAny;
    }

    /// <summary>Forgets the late rumors, because they do not arrive.</summary>
    public void Abandon()
    {
        while (HasMissed(RecoveredShare))
        {
            _missing.Dequeue();
        }

        _isAny = false;
    }

    public void Clear()
    {
        _missing.Clear();
        _isAny = false;
    }

    private bool HasMissed(double share) => _missing.Count > 0 && _stored - _missing.Peek().Since >= share;
}
