using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Keeps the requests for acknowledgements and chunks that arrive before their sender is in the view. A
/// joining node's first requests can overtake the update that announces it, and only a timer would repeat
/// them.</summary>
internal sealed class EarlyRequests
{
    private const int Limit = 256;

    /// <summary>By this age, the sender has repeated a request or turned to another member.</summary>
    private static readonly TimeSpan s_longestAge = TimeSpan.FromSeconds(1);

    private readonly List<(Peer From, GossipEnvelope Request, MonotonicTime At)> _requests = [];

    /// <summary>Keeps a request, unless the limit is reached.</summary>
    public void Add(in Peer from, GossipEnvelope request, MonotonicTime now)
    {
        RemoveOld(now);
        if (_requests.Count < Limit)
        {
            _requests.Add((from, request, now));
        }
    }

    /// <summary>Removes and returns the requests whose senders have become members.</summary>
    public List<(Peer From, GossipEnvelope Request, MonotonicTime At)> Take(GroupPeers peers, MonotonicTime now)
    {
        RemoveOld(now);
        List<(Peer, GossipEnvelope, MonotonicTime)> due = _requests.FindAll(early => peers.Find(early.From.Id) >= 0);
        _requests.RemoveAll(early => peers.Find(early.From.Id) >= 0);
        return due;
    }

    private void RemoveOld(MonotonicTime now) => _requests.RemoveAll(early => now - early.At > s_longestAge);
}
