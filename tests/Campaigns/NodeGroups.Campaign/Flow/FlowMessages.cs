using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Publishes the numbered messages of a <see cref="FlowScenario"/>, and knows which have arrived, and how
/// late.</summary>
internal sealed class FlowMessages(TestCluster cluster)
{
    /// <summary>The seconds after which a delivery counts as delayed.</summary>
    private const double DelayedAfter = 0.1;

    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("load");

    private readonly List<Source> _sources = [];
    private readonly List<Reader> _readers = [];
    private int _settledDeliveries;
    private int _delayedDeliveries;

    /// <summary>Gets or sets the second from which messages count for <see cref="DelayedPercent"/>.</summary>
    public double SettledAt { get; set; }

    /// <inheritdoc cref="FlowScore.Delayed"/>
    public double DelayedPercent => 100.0 * _delayedDeliveries / Math.Max(1, _settledDeliveries);

    /// <summary>Gets the longest delay of a message of the load, in seconds.</summary>
    public double LoadDelay { get; private set; }

    /// <summary>Gets the longest delay of a light message, in seconds.</summary>
    public double LightDelay { get; private set; }

    /// <summary>Gets the second of the latest delivery of the load.</summary>
    public double LoadArrivedAt { get; private set; }

    /// <summary>Gets the deliveries that healthy hosts still lack, or got out of order.</summary>
    public long Missing => _readers.Sum(reader => _sources.Where(source => source.Group.Name == reader.Group).Sum(reader.CountMissing));

    /// <summary>Gets the deliveries that healthy hosts have reported as lost.</summary>
    public long ReportedLost => _readers.Sum(static reader => reader.Subscription.Lost);

    private double Now => cluster.Elapsed.TotalSeconds;

    public Source AddSource(IGroup group, bool isLight)
    {
        _sources.Add(new Source(group, _sources.Count, isLight));
        return _sources[^1];
    }

    /// <summary>Publishes a message. The delay of a light one includes its wait, and that of the load does not.</summary>
    public async Task PublishAsync(Source source, int bytes)
    {
        byte[] message = new byte[bytes];
        int number = source.Times.Count;
        BitConverter.TryWriteBytes(message, source.Index);
        BitConverter.TryWriteBytes(message.AsSpan(sizeof(int)), number);
        source.Times.Add(source.IsLight ? Now : double.PositiveInfinity);
        await source.Group.GossipAsync(s_topic, message);
        source.Times[number] = Math.Min(source.Times[number], Now);
    }

    /// <summary>Reads a group's messages. Those of a degraded host count nowhere.</summary>
    public async Task ReadAsync(IGroup group, bool isHealthy)
    {
        Reader reader = new(group.Name, group.Subscribe(s_topic), _sources.ToDictionary(static one => one, static one => one.Times.Count));
        if (isHealthy)
        {
            _readers.Add(reader);
        }

        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in reader.Subscription)
        {
            Source source = _sources[BitConverter.ToInt32(rumor.Value.Span)];
            int number = BitConverter.ToInt32(rumor.Value.Span[sizeof(int)..]);
            if (isHealthy && reader.TryCount(source, number))
            {
                RecordDelay(source, Now - source.Times[number]);
            }
        }
    }

    private void RecordDelay(Source source, double delay)
    {
        if (source.IsLight)
        {
            LightDelay = Math.Max(LightDelay, delay);
        }
        else
        {
            LoadDelay = Math.Max(LoadDelay, delay);
            LoadArrivedAt = Now;
            if (Now - delay >= SettledAt)
            {
                _settledDeliveries++;
                _delayedDeliveries += delay > DelayedAfter ? 1 : 0;
            }
        }
    }

    /// <summary>A publisher in one group, and the second at which it has published each message.</summary>
    internal sealed class Source(IGroup group, int index, bool isLight)
    {
        public IGroup Group => group;

        public int Index => index;

        public bool IsLight => isLight;

        public List<double> Times { get; } = [];
    }

    /// <param name="group">The group.</param>
    /// <param name="subscription">The subscription.</param>
    /// <param name="firstOwed">How many messages each source had published before the subscription.</param>
    private sealed class Reader(GroupName group, ISubscription<ReadOnlyMemory<byte>> subscription, Dictionary<Source, int> firstOwed)
    {
        private readonly Dictionary<Source, int> _received = [];
        private readonly Dictionary<Source, int> _latest = [];

        public GroupName Group => group;

        public ISubscription<ReadOnlyMemory<byte>> Subscription => subscription;

        public long CountMissing(Source source) =>
            source.Times.Count - firstOwed.GetValueOrDefault(source) - _received.GetValueOrDefault(source);

        /// <summary>Counts a message, unless it is older than the subscription or out of order.</summary>
        public bool TryCount(Source source, int number)
        {
            if (number < firstOwed.GetValueOrDefault(source) || number <= _latest.GetValueOrDefault(source, -1))
            {
                return false;
            }

            _latest[source] = number;
            _received[source] = _received.GetValueOrDefault(source) + 1;
            return true;
        }
    }
}
