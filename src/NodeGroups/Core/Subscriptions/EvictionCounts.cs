using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Counts, for each topic, the messages that <see cref="EarlyRumors"/> had to evict before the topic had a
/// subscription, so that the first subscription can report them as dropped. Not thread-safe.</summary>
/// <remarks>A count expires after the retention time without evictions. At most
/// <see cref="GossipSettings.RetainedRumorsLimit"/> topics are kept.</remarks>
internal sealed class EvictionCounts(GossipSettings settings, TimeProvider timeProvider)
{
    private readonly LinkedList<Evicted> _order = [];
    private readonly Dictionary<TopicKey, LinkedListNode<Evicted>> _topics = [];

    public bool IsEmpty => _topics.Count == 0;

    public void Add(TopicKey topic)
    {
        if (_topics.TryGetValue(topic, out LinkedListNode<Evicted>? node))
        {
            _order.Remove(node);
        }
        else
        {
            _topics.Add(topic, node = new LinkedListNode<Evicted>(default));
        }

        node.Value = new Evicted(topic, node.Value.Count + 1, timeProvider.GetTimestamp());
        _order.AddLast(node);
        if (_topics.Count > settings.RetainedRumorsLimit)
        {
            Take(_order.First!.Value.Topic);
        }
    }

    /// <summary>Removes and returns the number of rumors that were evicted from a topic.</summary>
    public long Take(TopicKey topic)
    {
        if (!_topics.Remove(topic, out LinkedListNode<Evicted>? node))
        {
            return 0;
        }

        _order.Remove(node);
        return node.Value.Count;
    }

    /// <summary>Removes the topics without evictions for the retention time.</summary>
    public void Expire()
    {
        while (_order.First is { } oldest && timeProvider.GetElapsedTime(oldest.Value.Last) > settings.Retention)
        {
            Take(oldest.Value.Topic);
        }
    }

    public void Clear()
    {
        _order.Clear();
        _topics.Clear();
    }

    private readonly record struct Evicted(TopicKey Topic, long Count, long Last);
}
