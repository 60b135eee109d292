using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The rumors from before this node's join that it has requested last. The next ones wait for them.</summary>
/// <remarks>All of the history at once would fill a slow link for many seconds. Probes and calls would wait behind it,
/// and each repeated request would add another copy. So a batch is as large as the one before shows to arrive in a
/// fraction of a probe's time.</remarks>
internal sealed class HistoryBatch(GossipDelays delays)
{
    private const int FirstSize = 8;
    private const int Growth = 8;
    private const int SizeLimit = 4096;

    private static readonly TimeSpan s_queueTime = TimeSpan.FromMilliseconds(250);

    private readonly Queue<(NodeId Origin, ulong Sequence)> _awaited = new();
    private TimeSpan _timePerRumor = s_queueTime / FirstSize;
    private MonotonicTime _started;
    private int _size;

    /// <summary>Gets when the next batch may start: at once, or when this one has stood still for twice its
    /// time.</summary>
    public MonotonicTime End => MonotonicTime.Max(_started, LastArrival)
        + (_awaited.Count == 0 ? TimeSpan.Zero : delays.Answer + (2 * _size * _timePerRumor));

    /// <summary>Gets when any batch last advanced.</summary>
    public MonotonicTime LastArrival { get; private set; }

    public bool HasRoom => _size < SizeLimit && _size * _timePerRumor < Target;

    private TimeSpan Target => s_queueTime + (2 * delays.Mean);

    /// <summary>Starts the next batch. What is left of this one is requested again in its turn.</summary>
    public void Start(MonotonicTime now)
    {
        if (_awaited.Count > 0)
        {
            _timePerRumor = TimeSpan.Min(2 * _timePerRumor, Target);
            _awaited.Clear();
        }

        (_started, _size) = (now, 0);
    }

    /// <summary>Records a request.</summary>
    public void Add(NodeId origin, ulong sequence)
    {
        _awaited.Enqueue((origin, sequence));
        _size++;
    }

    /// <summary>Stops to await the rumors that have arrived or were given up.</summary>
    public void Update(RumorStore store, MonotonicTime now)
    {
        while (_awaited.TryPeek(out (NodeId Origin, ulong Sequence) next) && !store.IsMissing(next.Origin, next.Sequence))
        {
            _awaited.Dequeue();
            LastArrival = now;
            if (_awaited.Count == 0)
            {
                TimeSpan least = TimeSpan.Max(_timePerRumor / Growth, s_queueTime / SizeLimit);
                _timePerRumor = TimeSpan.Max(least, TimeSpan.Min((now - _started) / _size, Target));
                _awaited.TrimExcess();
            }
        }
    }
}
