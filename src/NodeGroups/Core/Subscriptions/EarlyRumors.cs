using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Rumors of topics without a subscription here, kept for the first one: a node is a member before its program
/// can subscribe. Not thread-safe.</summary>
/// <remarks>They are kept no longer, and not many more, than the node retains rumors for repair. Beyond the limits the
/// largest topic loses its oldest rumor, so that a busy topic which nobody reads does not displace a quiet
/// one.</remarks>
internal sealed class EarlyRumors(GossipSettings settings, TimeProvider timeProvider)
{
    private readonly LinkedList<Kept> _rumors = [];
    private readonly Dictionary<TopicKey, KeptTopic> _topics = [];

    /// <summary>The topics, from the largest to the smallest. Among equals, the one with the oldest rumor is
    /// first.</summary>
    private readonly SortedSet<KeptTopic> _bySize = new(Comparer<KeptTopic>.Create(static (one, other) =>
        one.Share != other.Share ? other.Share.CompareTo(one.Share) : one.Oldest.CompareTo(other.Oldest)));

    private readonly EvictionCounts _evictions = new(settings, timeProvider);
    private long _bytes;
    private long _arrivals;

    public int Count => _rumors.Count;

    /// <summary>Gets whether nothing is left that could expire.</summary>
    public bool IsEmpty => _rumors.Count == 0 && _evictions.IsEmpty;

    /// <summary>Adds a rumor, and evicts from the largest topics what is beyond the limits.</summary>
    public void Add(RumorMessage rumor)
    {
        Expire();
        TopicKey key = TopicKey.Of(rumor);
        if (_topics.TryGetValue(key, out KeptTopic? topic))
        {
            _bySize.Remove(topic);
        }
        else
        {
            _topics.Add(key, topic = new KeptTopic(key));
        }

        topic.Rumors.Enqueue(_rumors.AddLast(new Kept(rumor, timeProvider.GetTimestamp(), ++_arrivals)));
        topic.Bytes += rumor.Payload.Length;
        _bytes += rumor.Payload.Length;
        Rank(topic);
        while (_rumors.Count > settings.RetainedRumorsLimit || _bytes > settings.RetainedBytesLimit)
        {
            KeptTopic largest = _bySize.Min!;
            RemoveOldest(largest);
            _evictions.Add(largest.Key);
        }
    }

    /// <summary>Removes and returns the rumors of a topic, in their order of arrival.</summary>
    public List<RumorMessage> Take(GroupName group, string topic)
    {
        Expire();
        List<RumorMessage> taken = [];
        if (_topics.Remove(new TopicKey(group, topic), out KeptTopic? kept))
        {
            _bySize.Remove(kept);
            _bytes -= kept.Bytes;
            foreach (LinkedListNode<Kept> node in kept.Rumors)
            {
                taken.Add(node.Value.Rumor);
                _rumors.Remove(node);
            }
        }

        return taken;
    }

    /// <summary>Returns the rumors of a topic in their order of arrival, and keeps them.</summary>
    public List<RumorMessage> Peek(TopicKey topic)
    {
        Expire();
        return [.. _topics.GetValueOrDefault(topic)?.Rumors.Select(static node => node.Value.Rumor) ?? []];
    }

    /// <inheritdoc cref="EvictionCounts.Take"/>
    public long TakeEvicted(TopicKey topic) => _evictions.Take(topic);

    /// <summary>Removes the rumors and counts that are older than the retention.</summary>
    public void Expire()
    {
        _evictions.Expire();
        while (_rumors.First is { } oldest && timeProvider.GetElapsedTime(oldest.Value.Came) > settings.Retention)
        {
            // The oldest of all is the oldest of its topic, too.
            RemoveOldest(_topics[TopicKey.Of(oldest.Value.Rumor)]);
        }
    }

    public void Clear()
    {
        _rumors.Clear();
        _topics.Clear();
        _bySize.Clear();
        _evictions.Clear();
        _bytes = 0;
    }

    private void RemoveOldest(KeptTopic topic)
    {
        _bySize.Remove(topic);
        LinkedListNode<Kept> oldest = topic.Rumors.Dequeue();
        _rumors.Remove(oldest);
        topic.Bytes -= oldest.Value.Rumor.Payload.Length;
        _bytes -= oldest.Value.Rumor.Payload.Length;
        if (topic.Rumors.Count == 0)
        {
            _topics.Remove(topic.Key);
        }
        else
        {
            Rank(topic);
        }
    }

    /// <summary>Sorts in a topic that was taken out of the order to be changed.</summary>
    private void Rank(KeptTopic topic)
    {
        topic.Share = Math.Max(
            (double)topic.Rumors.Count / settings.RetainedRumorsLimit,
            (double)topic.Bytes / settings.RetainedBytesLimit);
        topic.Oldest = topic.Rumors.Peek().Value.Arrival;
        _bySize.Add(topic);
    }

    private readonly record struct Kept(RumorMessage Rumor, long Came, long Arrival);

    private sealed class KeptTopic(TopicKey key)
    {
        public TopicKey Key { get; } = key;

        public Queue<LinkedListNode<Kept>> Rumors { get; } = new();

        public long Bytes { get; set; }

        /// <summary>Gets or sets its size: the larger of its shares of the two limits.</summary>
        public double Share { get; set; }

        /// <summary>Gets or sets the place of its oldest rumor in the order of arrival.</summary>
        public long Oldest { get; set; }
    }
}
