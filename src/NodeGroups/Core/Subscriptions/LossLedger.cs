namespace NodeGroups.Runtime;

/// <summary>Stores the lost messages that a subscription has not yet reported to its reader, as ranges of sequence
/// numbers for each origin. Thread-safe.</summary>
/// <remarks>A loss is reported with the next message that is read from the same origin. It is stored outside the
/// buffer, so it survives when messages are dropped or unreadable.</remarks>
internal sealed class LossLedger
{
    /// <summary>With this many ranges, a new range is merged into a neighbour, so its loss may be reported
    /// early.</summary>
    public const int RangeLimit = 4096;

    /// <summary>The maximum number of origins. The last losses of an origin that stops publishing are never taken, so
    /// the origin whose last loss is oldest is evicted.</summary>
    public const int OriginLimit = 4096;

    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, OriginGaps> _origins = [];
    private long _additions;
    private int _ranges;

    /// <summary>Gets the number of ranges that are kept.</summary>
    public int Ranges => Volatile.Read(ref _ranges);

    /// <summary>Records consecutive rumors as lost.</summary>
    public void Add(RumorId first, long count)
    {
        lock (_lock)
        {
            List<Gap> gaps = Renew(first.Origin);
            int before = gaps.FindLastIndex(gap => gap.First < first.Sequence);
            bool continues = before >= 0 && gaps[before].First + (ulong)gaps[before].Count == first.Sequence;
            if (continues || (_ranges >= RangeLimit && gaps.Count > 0))
            {
                int index = Math.Max(before, 0);
                gaps[index] = new Gap(Math.Min(gaps[index].First, first.Sequence), gaps[index].Count + count);
            }
            else
            {
                gaps.Insert(before + 1, new Gap(first.Sequence, count));
                _ranges++;
            }
        }
    }

    /// <summary>Removes the losses that precede a rumor of the same origin. Without any loss it takes no
    /// lock.</summary>
    /// <returns>The number of rumors in them.</returns>
    public long TakeBefore(in RumorId rumor) => Ranges == 0 ? 0 : Take(rumor.Origin, rumor.Sequence);

    private long Take(NodeId origin, ulong sequence)
    {
        lock (_lock)
        {
            if (_origins.GetValueOrDefault(origin)?.Gaps is not { } gaps)
            {
                return 0;
            }

            long lost = 0;
            int taken = 0;
            for (; taken < gaps.Count && gaps[taken].First < sequence; taken++)
            {
                lost += gaps[taken].Count;
            }

            gaps.RemoveRange(0, taken);
            _ranges -= taken;
            if (gaps.Count == 0)
            {
                _origins.Remove(origin);
            }

            return lost;
        }
    }

    /// <summary>Returns the gaps of an origin, and marks it as the one with the latest loss.</summary>
    private List<Gap> Renew(NodeId origin)
    {
        if (!_origins.TryGetValue(origin, out OriginGaps? found))
        {
            if (_origins.Count == OriginLimit)
            {
                (NodeId oldest, OriginGaps forgotten) = _origins.MinBy(static entry => entry.Value.LastAddition);
                _origins.Remove(oldest);
                _ranges -= forgotten.Gaps.Count;
            }

            _origins.Add(origin, found = new OriginGaps());
        }

        found.LastAddition = ++_additions;
        return found.Gaps;
    }

    private readonly record struct Gap(ulong First, long Count);

    private sealed class OriginGaps
    {
        /// <summary>Gets the gaps, ordered by their first numbers.</summary>
        public List<Gap> Gaps { get; } = [];

        public long LastAddition { get; set; }
    }
}
