using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Detects whether a group's rumors form a stream, which starts with the third rumor within ten seconds.
/// </summary>
internal struct StreamDetector
{
    private static readonly TimeSpan s_streamInterval = TimeSpan.FromSeconds(10);
    private MonotonicTime _last;
    private MonotonicTime _secondLast;
    private int _count;

    /// <summary>Counts new rumors.</summary>
    /// <returns>Whether the last rumor belongs to a stream.</returns>
    public bool OnRumors(int count, MonotonicTime now)
    {
        bool isStream =
            _count + count > 2 && (count > 2 || now - (count == 2 ? _last : _secondLast) <= s_streamInterval);
        _count = Math.Min(2, _count + count);
        _secondLast = count > 1 ? now : _last;
        _last = now;
        return isStream;
    }
}
