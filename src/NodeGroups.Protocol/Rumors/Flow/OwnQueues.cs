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

    /// <summary>A group of larger rumors is not light merely because it has waited for long.</summary>
    private const int LargestLightRumor = 8 * 1024;

    private readonly PublishedBytes _published = new();
    private int _latestBytes;
    private long _checkAt;

    /// <summary>The present wait; null if there is none.</summary>
    private (MonotonicTime Since, MonotonicTime NextLook)? _wait;

    public void OnPublished(int payloadBytes)
    {
        _latestBytes = payloadBytes;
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

        if (!IsFull(now) && !MustYield(now))
        {
            _checkAt = group.Node.Published.Total + UncheckedBytes;
            _wait = null;
            return null;
        }

        MonotonicTime since = _wait?.Since ?? now;
        _wait = (since, now + Polling.PauseAfter(now - since));
        if (group.Node.LongestHeld?.FindWaited(now) is not { } longest || longest < now - since)
        {
            group.Node.LongestHeld = this;
        }

        return _wait.Value.NextLook;
    }

    private bool IsLight(MonotonicTime now) => _latestBytes <= LargestLightRumor && _published.IsLight(now);

    /// <summary>Returns null, too, if the group has missed its next look. It then waits for something else, or has nothing to
    /// publish any more.</summary>
    private TimeSpan? FindWaited(MonotonicTime now) =>
        _wait is { } wait && now - wait.NextLook < Polling.LongestPause ? now - wait.Since : null;

    /// <summary>Returns whether the room is for a group that has waited more than twice as long. Otherwise the group whose
    /// receipt has made the room would always take it.</summary>
    private bool MustYield(MonotonicTime now) => group.Node.LongestHeld is { } other
        && other.FindWaited(now) > 2 * (now - (_wait?.Since ?? now)) && !IsLight(now) && !other.IsFull(now);

    private bool IsFull(MonotonicTime now)
    {
        double allowed = IsLight(now) ? 2 : 1;

        // A light node has not filled the queues, and one member's would only keep its rumors from the others.
        return (!group.Node.Published.IsLight(now) && AreFull(allowed, now))
            || (group.HasLinks && group.Node.Window.IsFull(group.Peers.Members, allowed, now));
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
