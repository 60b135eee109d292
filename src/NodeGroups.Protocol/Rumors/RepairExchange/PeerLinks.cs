using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Gossip;

/// <summary>Tracks which members this node can reach directly, and schedules the checks of each group's
/// <see cref="Witness"/> members, with which this node compares its rumors to detect losses.</summary>
/// <remarks>
/// A member that replies only to indirect probes stays alive, but gossip needs direct links. The failure detector's
/// probes verify most links at no cost. Any other link to a witness is tested with a query: a direct ping by the
/// <see cref="Prober"/>, shared by all groups. Without a sign of a fault, only one link is queried in ten probe
/// intervals.
/// </remarks>
internal sealed class PeerLinks(GossipSettings settings, TimeSpan probeInterval, MemberTable table, Action<Member> query)
{
    private const int ProbesPerQuery = 10;

    private readonly Dictionary<NodeId, Link> _links = [];
    private (NodeId Peer, MonotonicTime AnsweredAt)? _quietest;
    private MonotonicTime _lastRoutine;
    private MonotonicTime? _largeAt;
    private MonotonicTime _now;

    /// <summary>The state of the latest ping that tests the direct link to a peer.</summary>
    private enum QueryState
    {
        None,
        Open,
        Unanswered,
    }

    /// <summary>Gets the shortest time between checks.</summary>
    public TimeSpan Interval { get; } = TimeSpan.Max(settings.IdleRepairInterval / 4, settings.RepairInterval);

    /// <summary>Gets the latest time for the next check. Usually a probe wakes the node before that.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    private TimeSpan QuietLimit => TimeSpan.Max(settings.Retention / 2, settings.IdleRepairInterval);

    /// <summary>Records a membership message. While no query is open, any message counts as a reply, because a link
    /// that fails only in the other direction is detected at its other end.</summary>
    public void OnReceived(NodeId from, bool isReply, MonotonicTime now)
    {
        if (table.Find(from) is not { } member)
        {
            return;
        }

        Link link = Get(from);
        link.ReceivedAt = now;
        link.HasLeft = member.Status == MemberStatus.Left;

        // A member that leaves replies to no more queries.
        if (isReply || link.Query == QueryState.None || link.HasLeft)
        {
            link.RepliedAt = now;
            link.Query = QueryState.None;
            link.Misses = 0;
        }
    }

    /// <summary>Records that a query has timed out. A reply that arrives before the next check still counts.</summary>
    public void OnSilent(NodeId peer)
    {
        if (_links.GetValueOrDefault(peer) is { Query: QueryState.Open } link)
        {
            link.Query = QueryState.Unanswered;
        }
    }

    /// <summary>Starts a check if one is due. Unanswered queries count as missed.</summary>
    public bool TryStartCheck(MonotonicTime now)
    {
        if (now - _now < Interval)
        {
            return false;
        }

        _now = now;
        if (GroupSize.TalksToNeighbours(table.PresentCount + 1))
        {
            _largeAt = now;
        }

        foreach ((NodeId peer, Link link) in _links)
        {
            if (link.Query == QueryState.Open)
            {
                continue;
            }

            link.Misses = link.Query == QueryState.Unanswered ? link.Misses + 1 : 0;
            link.Query = QueryState.None;
            if (link.Misses > 0)
            {
                link.MissedAt = now;
            }
            else if (!((now - link.ReceivedAt) / 2 < QuietLimit || now - link.MissedAt < QuietLimit))
            {
                _links.Remove(peer);
            }
        }

        return true;
    }

    /// <summary>Ends a check, and queries the watched link that has been quiet for longest if it is time.</summary>
    public void EndCheck()
    {
        if (_quietest is { } quietest && _now - quietest.AnsweredAt >= QuietLimit
            && (_now - _lastRoutine) / ProbesPerQuery >= probeInterval)
        {
            _lastRoutine = _now;
            Query(quietest.Peer);
        }

        _quietest = null;
        Deadline = table.PresentCount > 1 || _links.Count > 0 ? _now + Interval + Interval : MonotonicTime.Never;
    }

    /// <summary>Records that a group relies on a link, and when the link was last known to work.</summary>
    public void Watch(NodeId peer, MonotonicTime repliedAt)
    {
        if (_quietest is not { } quietest || repliedAt < quietest.AnsweredAt)
        {
            _quietest = (peer, repliedAt);
        }
    }

    /// <summary>Pings a peer, at most once in a check.</summary>
    public void Query(NodeId peer)
    {
        if (table.Find(peer) is { IsPresent: true } member && Get(peer) is { Query: QueryState.None } link)
        {
            link.Query = QueryState.Open;
            query(member);
        }
    }

    /// <summary>Gets how many queries in a row a peer has missed.</summary>
    public int MissesOf(NodeId peer) => _links.GetValueOrDefault(peer)?.Misses ?? 0;

    /// <summary>Gets when a peer last replied; zero if that was long ago.</summary>
    public MonotonicTime RepliedAt(NodeId peer) => _links.GetValueOrDefault(peer)?.RepliedAt ?? default;

    /// <summary>Returns whether a query of a peer has no result yet.</summary>
    public bool IsQueryOpen(NodeId peer) => _links.GetValueOrDefault(peer)?.Query == QueryState.Open;

    /// <summary>Returns whether a peer has missed a query within the last idle interval.</summary>
    public bool HasMissedRecently(NodeId peer) =>
        _now - _links.GetValueOrDefault(peer)?.MissedAt < settings.IdleRepairInterval;

    /// <summary>Returns whether a message of a peer has arrived since a time, or since it left the cluster.</summary>
    public bool HasReceivedSince(NodeId peer, MonotonicTime time) => _links.GetValueOrDefault(peer) is { } link
        && (link.HasLeft || link.ReceivedAt >= time);

    /// <summary>Returns whether a peer notifies this node itself when it leaves the cluster. In a large cluster, it
    /// notifies only those with which it talks.</summary>
    public bool IsNotifiedBy(NodeId peer) => _links.ContainsKey(peer) || !(_now - _largeAt < QuietLimit);

    private Link Get(NodeId peer)
    {
        if (!_links.TryGetValue(peer, out Link? link))
        {
            _links.Add(peer, link = new Link());
        }

        return link;
    }

    /// <summary>When one peer last replied over the direct link, and how many pings it has missed.</summary>
    private sealed class Link
    {
        public MonotonicTime? ReceivedAt { get; set; }

        public MonotonicTime RepliedAt { get; set; }

        public MonotonicTime? MissedAt { get; set; }

        public bool HasLeft { get; set; }

        public QueryState Query { get; set; }

        public int Misses { get; set; }
    }
}
