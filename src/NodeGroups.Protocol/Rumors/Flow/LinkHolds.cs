using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The holds by which members report that rumors take seconds to reach them. They concern a link, and so all
/// groups: a member sends them in only one, and their origin heeds them in all.</summary>
/// <remarks>An origin cannot see the queues of its forwarders, and the receipts from behind a shared link come so late that
/// their senders seem silent.</remarks>
internal sealed class LinkHolds
{
    private readonly Dictionary<NodeId, SentHold> _sent = [];
    private readonly Dictionary<NodeId, Signs> _received = [];

    /// <summary>Gets for how long members may be behind a full link without a hold: until they have learned of missing
    /// rumors, have waited for them, and their hold has crossed that link.</summary>
    public static TimeSpan LongestPause { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Returns whether a group is to hold an origin, also for the sake of other groups.</summary>
    /// <param name="origin">The origin.</param>
    /// <param name="group">The group.</param>
    /// <param name="isOverdue">Whether rumors are overdue in this group.</param>
    /// <param name="now">The time.</param>
    public bool Renew(NodeId origin, GroupName group, bool isOverdue, MonotonicTime now)
    {
        foreach ((NodeId other, SentHold sent) in _sent)
        {
            if (sent.Until <= now)
            {
                _sent.Remove(other);
            }
        }

        MonotonicTime until = now + PublisherFlow.HoldTime;
        if (_sent.TryGetValue(origin, out SentHold hold) && hold.Group != group)
        {
            _sent[origin] = isOverdue ? hold with { WantedUntil = until } : hold;
            return false;
        }

        if (!isOverdue && hold.WantedUntil <= now)
        {
            _sent.Remove(origin);
            return false;
        }

        _sent[origin] = hold with { Group = group, Until = until };
        return true;
    }

    public void OnReceived(NodeId member, MonotonicTime now) => Record(member, now).HeldAt = now;

    public void OnReleased(NodeId member) => _received.GetValueOrDefault(member)?.HeldAt = null;

    /// <summary>Records that a member has confirmed further rumors of any group.</summary>
    public void OnConfirmed(NodeId member, MonotonicTime now) => Record(member, now);

    /// <summary>Returns whether a member has sent a hold or such a receipt within a time, and within
    /// <see cref="LongestPause"/>.</summary>
    public bool IsAtWork(NodeId member, TimeSpan within, MonotonicTime now) =>
        now - _received.GetValueOrDefault(member)?.At < TimeSpan.Min(within, LongestPause);

    /// <summary>Returns whether several members hold this node. A single one may be sick itself, or have just
    /// returned.</summary>
    public bool AreSeveral(MonotonicTime now)
    {
        int holding = 0;
        foreach (Signs signs in _received.Values)
        {
            holding += now - signs.HeldAt < LongestPause ? 1 : 0;
        }

        return holding > 1;
    }

    private Signs Record(NodeId member, MonotonicTime now)
    {
        if (!_received.TryGetValue(member, out Signs? signs))
        {
            foreach ((NodeId other, Signs old) in _received)
            {
                if (now - old.At >= LongestPause)
                {
                    _received.Remove(other);
                }
            }

            _received.Add(member, signs = new Signs());
        }

        signs.At = now;
        return signs;
    }

    /// <summary>The latest signs of a member.</summary>
    private sealed class Signs
    {
        public MonotonicTime At { get; set; }

        /// <summary>Gets or sets when it last renewed its hold; null if it has none.</summary>
        public MonotonicTime? HeldAt { get; set; }
    }

    /// <param name="Group">The group that sends it.</param>
    /// <param name="Until">When another group may take it over.</param>
    /// <param name="WantedUntil">Until when other groups need it.</param>
    private readonly record struct SentHold(GroupName Group, MonotonicTime Until, MonotonicTime WantedUntil);
}
