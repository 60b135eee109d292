using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The reorder buffer of one origin. It keeps rumors until earlier rumors have arrived and earlier large
/// payloads are complete, so that they are delivered in order.</summary>
/// <remarks>
/// A missing rumor delays all topics, because its topic is unknown. An incomplete large payload delays only its own
/// topic.
/// </remarks>
internal sealed class ReorderBuffer(GroupScope group, OriginLog log, WaitingRumors total)
{
    private readonly PriorityQueue<Entry, ulong> _behindGap = new();
    private readonly Dictionary<string, Queue<Entry>> _behindLarge = [];

    /// <summary>The incomplete large payloads by sequence number. The entry is null for an unordered payload.</summary>
    private readonly SortedList<ulong, Entry?> _transfers = [];
    private int _blockedCount;
    private long _blockedBytes;

    /// <summary>Gets the number of the first rumor behind a gap; null if none waits there.</summary>
    public ulong? FirstBehindGap => _behindGap.TryPeek(out _, out ulong first) ? first : null;

    /// <summary>Gets a value indicating whether the origin must pause, because its further rumors would wait behind a
    /// gap, and a small heap could not hold them.</summary>
    /// <remarks>A pause saves nothing once the origin has evicted the missing rumors.</remarks>
    public bool NeedsHold => _behindGap.Count > 0 && log.KeptAfter <= log.Window.Watermark && total.NeedsHold(log.Origin);

    /// <summary>Gets the memory of the buffered rumors, without large payloads.</summary>
    public long Footprint { get; private set; }

    /// <summary>Gets the share of the group's limits that waits behind large payloads.</summary>
    public double BlockedShare => group.Store.ShareOf(_blockedBytes, _blockedCount);

    /// <summary>Gets the number of incomplete large payloads.</summary>
    public int Transfers => _transfers.Count;

    /// <summary>Gets the lowest number of an incomplete large payload; there must be one.</summary>
    public ulong OldestTransfer => _transfers.GetKeyAtIndex(0);

    /// <summary>Delivers messages, or buffers them until earlier messages are delivered.</summary>
    /// <param name="rumors">The messages, or the description of a large one.</param>
    /// <param name="watermark">The number up to which all rumors have arrived or are lost.</param>
    public void Add(in RumorSlice rumors, ulong watermark)
    {
        Release(Math.Min(watermark, rumors.Sequence - 1));
        bool isLarge = LargeKind.IsLarge(rumors.First.Kind);
        if (!isLarge && rumors.Last <= watermark && !IsBlocked(rumors.First.Topic))
        {
            group.Effects.Deliver(log, rumors);
        }
        else
        {
            Entry entry = new(rumors.Copy()) { IsIncomplete = isLarge };
            if (isLarge)
            {
                _transfers.Add(rumors.Sequence, entry);
            }

            _behindGap.Enqueue(entry, rumors.Sequence);
            CountWaiting(entry, 1);
        }

        Release(watermark);
    }

    /// <summary>Records a large payload that is delivered as soon as it is complete.</summary>
    public void AddUnordered(ulong sequence) => _transfers.Add(sequence, null);

    /// <summary>Delivers what waits behind gaps that are closed up to a number.</summary>
    public void Release(ulong watermark)
    {
        while (FirstBehindGap <= watermark)
        {
            Entry entry = _behindGap.Peek();
            if (!entry.IsIncomplete && !IsBlocked(entry.Topic))
            {
                Deliver(_behindGap.Dequeue());
                continue;
            }

            if (!_behindLarge.TryGetValue(entry.Topic, out Queue<Entry>? blocked))
            {
                _behindLarge.Add(entry.Topic, blocked = new Queue<Entry>());
            }

            // Enqueue first, so that the entry is not lost if the other queue cannot grow.
            blocked.Enqueue(entry);
            _behindGap.Dequeue();
            CountBlocked(entry, 1);
        }
    }

    /// <summary>Ends a transfer, and delivers what has waited for it.</summary>
    /// <param name="description">The rumor that announced it.</param>
    /// <param name="whole">The rumor with its payload; null if it is lost.</param>
    public void EndTransfer(RumorMessage description, RumorMessage? whole)
    {
        if (!_transfers.Remove(description.Sequence, out Entry? entry))
        {
            return;
        }

        if (entry is null)
        {
            DeliverOrLose(description, whole);
            return;
        }

        (entry.IsIncomplete, entry.Whole) = (false, whole);
        total.AddLarge(whole?.Payload.Length ?? 0);
        if (_behindLarge.TryGetValue(entry.Topic, out Queue<Entry>? blocked))
        {
            while (blocked.TryPeek(out Entry? next) && !next.IsIncomplete)
            {
                CountBlocked(blocked.Dequeue(), -1);
                Deliver(next);
            }

            if (blocked.Count == 0)
            {
                _behindLarge.Remove(entry.Topic);
            }
        }
    }

    /// <summary>Adds up the buffered entries, so that simulations can check the running totals.</summary>
    public (int Count, long Bytes) Measure()
    {
        (int Count, long Bytes) sum = default;
        foreach (Entry entry in _behindGap.UnorderedItems.Select(static item => item.Element)
            .Concat(_behindLarge.Values.SelectMany(static blocked => blocked)))
        {
            sum.Count += entry.Count;
            sum.Bytes += entry.Rumors.Bytes;
        }

        return sum;
    }

    private bool IsBlocked(string topic) => _behindLarge.Count > 0 && _behindLarge.ContainsKey(topic);

    private void CountWaiting(Entry entry, int sign)
    {
        Footprint += sign * (entry.Bytes + (entry.Count * RetentionBudget.EntryBytes));
        total.Add(sign * entry.Count, sign * entry.Bytes);
    }

    private void CountBlocked(Entry entry, int sign)
    {
        _blockedCount += sign * entry.Count;
        _blockedBytes += sign * entry.Bytes;
    }

    private void Deliver(Entry entry)
    {
        CountWaiting(entry, -1);
        if (LargeKind.IsLarge(entry.Rumors.First.Kind))
        {
            total.AddLarge(-(entry.Whole?.Payload.Length ?? 0));
            DeliverOrLose(entry.Rumors.First, entry.Whole);
        }
        else
        {
            group.Effects.Deliver(log, entry.Rumors);
        }
    }

    private void DeliverOrLose(RumorMessage description, RumorMessage? whole)
    {
        if (whole is not null)
        {
            group.Effects.Deliver(log, new RumorSlice(whole));
        }
        else if (description.Sequence > log.History && !description.IsHistory)
        {
            group.Effects.Lose(description.Origin, new SequenceRange(description.Sequence, description.Sequence));
        }
        else if (!description.IsHistory)
        {
            group.Effects.WarnOfHistory();
        }
    }

    /// <summary>Messages that wait, or the description of a large one.</summary>
    private sealed class Entry(RumorSlice rumors)
    {
        public RumorSlice Rumors => rumors;

        public string Topic => rumors.First.Topic;

        public int Count => rumors.Count;

        public int Bytes => rumors.Bytes;

        public bool IsIncomplete { get; set; }

        /// <summary>Gets or sets the large message once it is complete.</summary>
        public RumorMessage? Whole { get; set; }
    }
}
