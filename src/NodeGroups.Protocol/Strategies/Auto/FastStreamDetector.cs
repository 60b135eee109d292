using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Detects whether this node publishes fast enough (32 rumors within a second) to justify a tree in a large group.
/// </summary>
/// <remarks>
/// Compared with rings, a tree saves two of three copies, but it opens a connection for each member. Rings need no new
/// connections.
/// </remarks>
internal struct FastStreamDetector
{
    private const int Rumors = 32;
    private static readonly TimeSpan s_countInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a stream stays fast. An overloaded origin publishes in bursts with long pauses.</summary>
    private static readonly TimeSpan s_fastDuration = TimeSpan.FromSeconds(10);

    private MonotonicTime _spanEnd;
    private MonotonicTime _fastUntil;
    private int _count;

    /// <summary>Counts new rumors of this node.</summary>
    /// <returns>Whether the last rumor belongs to a fast stream.</returns>
    public bool OnRumors(int count, MonotonicTime now)
    {
        if (now >= _spanEnd)
        {
            (_spanEnd, _count) = (now + s_countInterval, 0);
        }

        _count += count;
        _fastUntil = _count >= Rumors ? now + s_fastDuration : _fastUntil;
        return now < _fastUntil;
    }
}
