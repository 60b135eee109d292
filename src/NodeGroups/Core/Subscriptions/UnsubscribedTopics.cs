using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Remembers the topics whose last subscription on this node has ended, so that <see cref="EarlyRumors"/> does
/// not keep their messages for a future subscription. Subscriber callbacks do not count as subscriptions. Not
/// thread-safe.</summary>
/// <remarks>An application may use one topic per request or session, so a topic expires after the retention time
/// without rumors. At most <see cref="GossipSettings.RetainedRumorsLimit"/> topics are kept.</remarks>
internal sealed class UnsubscribedTopics(GossipSettings settings, TimeProvider timeProvider)
{
    private readonly LinkedList<Entry> _order = [];
    private readonly Dictionary<TopicKey, LinkedListNode<Entry>> _topics = [];

    public int Count => _topics.Count;

    /// <summary>Adds a topic whose last subscription has ended.</summary>
    public void Add(TopicKey topic)
    {
        _topics.Add(topic, _order.AddLast(new Entry(topic, timeProvider.GetTimestamp())));
        if (_topics.Count > settings.RetainedRumorsLimit)
        {
            Remove(_order.First!.Value.Topic);
        }
    }

    /// <summary>Removes a topic that has a subscription again, or has expired.</summary>
    /// <returns>False if the topic is not in the table.</returns>
    public bool Remove(TopicKey topic)
    {
        if (!_topics.Remove(topic, out LinkedListNode<Entry>? entry))
        {
            return false;
        }

        _order.Remove(entry);
        return true;
    }

    /// <summary>Restarts the retention time of a topic for which a rumor has arrived.</summary>
    /// <returns>False if the topic is not in the table.</returns>
    public bool Renew(TopicKey topic)
    {
        if (!_topics.TryGetValue(topic, out LinkedListNode<Entry>? entry))
        {
            return false;
        }

        entry.Value = new Entry(topic, timeProvider.GetTimestamp());
        _order.Remove(entry);
        _order.AddLast(entry);
        return true;
    }

    /// <summary>Removes the topics without rumors for the retention time.</summary>
    public void Expire()
    {
        while (_order.First is { } oldest && timeProvider.GetElapsedTime(oldest.Value.Seen) > settings.Retention)
        {
            Remove(oldest.Value.Topic);
        }
    }

    private readonly record struct Entry(TopicKey Topic, long Seen);
}
