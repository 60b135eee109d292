using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Tracks a rumor that peers have announced (by sending only its ID) but that has not arrived: up to three announcers,
/// and the requests sent to them.
/// </summary>
internal struct AnnouncedRumor
{
    private NodeId _first;
    private NodeId _second;
    private NodeId _third;

    /// <summary>When the payload was expected, as estimated from the first announcement.</summary>
    public MonotonicTime ExpectedAt;

    /// <summary>When the latest request was sent.</summary>
    public MonotonicTime RequestedAt;

    /// <summary>When to send the next request; zero before the first request.</summary>
    public MonotonicTime Due;

    /// <summary>The number of announcers stored, at most three.</summary>
    public int Count;

    /// <summary>The number of requests sent.</summary>
    public int Requests;

    /// <summary>Gets the receiver of the latest request.</summary>
    public readonly NodeId LastRequested => Requests == 0 ? default : At((Requests - 1) % Count);

    public readonly NodeId At(int index) => index == 0 ? _first : index == 1 ? _second : _third;

    /// <summary>Adds an announcer, unless it is already stored or three are stored.</summary>
    public void Add(NodeId announcer)
    {
        if (Count == 3 || (Count > 0 && announcer == _first) || (Count > 1 && announcer == _second))
        {
            return;
        }

        switch (Count++)
        {
            case 0:
                _first = announcer;
                break;
            case 1:
                _second = announcer;
                break;
            default:
                _third = announcer;
                break;
        }
    }
}
