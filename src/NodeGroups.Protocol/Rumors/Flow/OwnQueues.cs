using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Holds a group's publications while this node's queues to its members are long, or the
/// <see cref="SharedWindow"/> is full.</summary>
/// <remarks>A group's window sees only its own rumors. With many groups, or beside calls and channels, each window can be
/// small while the queues hold more than the link carries in the time of the retention.</remarks>
internal sealed class OwnQueues(GroupScope group)
{
    /// <summary>What the node may publish before a group reads the queues again.</summary>
    private const int UncheckedBytes = 16 * 1024;

    private readonly PublishedBytes _published = new();
    private long _checkAt;
    private MonotonicTime? _heldSince;

    public void OnPublished(int payloadBytes)
    {
        _published.Add(payloadBytes);
        group.Node.Published.Add(payloadBytes);
    }

    /// <summary>Returns when to look again; null if a publication may pass.</summary>
    public MonotonicTime? FindWait(MonotonicTime now)
    {
        if (group.Node.Published.Total < _checkAt)
        {
            return null;
        }

        double allowed = _published.IsLight(now) ? 2 : 1;

        // A light node has not filled the queues, and one member's would only keep its rumors from the others.
        bool isFull = !group.Node.Published.IsLight(now) && AreFull(allowed, now);
        if (!isFull && !(group.HasLinks && group.Node.Window.IsFull(group.Peers.Members, allowed, now)))
        {
            _checkAt = group.Node.Published.Total + UncheckedBytes;
            _heldSince = null;
            return null;
        }

        _heldSince ??= now;
        return now + Polling.PauseAfter(now - _heldSince.Value);
    }

    /// <summary>Returns whether most queues are long, or some are about to cost their members rumors.</summary>
    /// <param name="allowed">The multiple of the usual limits. Heavy groups stop first, so that light ones find
    /// room.</param>
    /// <param name="now">The time.</param>
    private bool AreFull(double allowed, MonotonicTime now)
    {
        GossipMembers members = group.Peers.Members;
        int longQueues = 0;
        int draining = 0;
        double risk = 0;
        for (int member = 0; member < members.Count; member++)
        {
            QueueFill fill = group.ReadQueue(member);
            if (Math.Max(fill.OfShort, fill.OfSafe) < allowed)
            {
                continue;
            }

            longQueues++;
            if (group.Drains(member, fill, now))
            {
                // Long queues may share a link, and each overrates a very slow one.
                draining++;
                risk += fill.OfSafe;
            }
        }

        // A frozen member is passed over for the sake of the others. If all queues are long, there are no others.
        return risk >= allowed || 2 * draining > members.PeerCount || longQueues == members.PeerCount;
    }
}
