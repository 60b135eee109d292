using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Finds out whether a rumor has been missing for so many others that members may soon not retain it any
/// more.</summary>
/// <remarks>All members retain about as much. So this node measures by what it has stored itself since the rumor was
/// first missed, in parts of what it retains at most. The rest is for rumors that are on their way, and for the
/// repair.</remarks>
internal sealed class LateRumors
{
    private const int Limit = 32_768;
    private const int UsualCapacity = 1024;
    private const double LateShare = 0.25;
    private const double PromptShare = 0.125;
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

    /// <summary>Returns whether one is late. If so, this stays true until the oldest has been missing for half as
    /// many.</summary>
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

        _isAny = HasMissed(_isAny ? PromptShare : LateShare);
        return _isAny;
    }

    /// <summary>Forgets those that are late, as they do not arrive.</summary>
    public void Abandon()
    {
        while (HasMissed(PromptShare))
        {
            _missing.Dequeue();
        }

        _isAny = false;
    }

    /// <summary>Forgets all rumors.</summary>
    public void Clear()
    {
        _missing.Clear();
        _isAny = false;
    }

    private bool HasMissed(double share) => _missing.Count > 0 && _stored - _missing.Peek().Since >= share;
}
