using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Delivers the rumors of one group to the application, so that each sequence number of each origin appears
/// once: as a rumor, or as a reported loss. Missing rumors from before this node joined are not reported as
/// lost.</summary>
/// <remarks>
/// <para>An origin's low watermark is the number up to which all its rumors have arrived or are abandoned. In publisher
/// order, a message is delivered when the watermark reaches it.</para>
/// <para>Missing rumors form a gap. This class abandons a gap, and reports the loss, in three cases: peers have evicted
/// its rumors, too much waits behind it, or it has lasted for <see cref="GossipSettings.Retention"/>. A shorter time
/// would lose rumors that repair can still fetch. The wait is longer while the origin still retains the rumors.</para>
/// </remarks>
internal sealed class GroupDelivery(GroupScope group)
{
    private const int FewGaps = 64;

    /// <summary>The ranges that are being reported. It is cleared before each use, because an exception can leave
    /// ranges of another origin in it.</summary>
    private readonly List<SequenceRange> _lost = [];

    /// <summary>The gaps in the order in which they were detected. Closed gaps are removed periodically.</summary>
    private Queue<Gap> _gaps = new();
    private int _sweepAt = FewGaps;
    private MessageOrder _order;

    /// <summary>Gets the totals of the rumors that wait for in-order delivery.</summary>
    public WaitingRumors Waiting { get; } = new(group.Settings, group.Node);

    /// <summary>Gets when <see cref="Advance"/> is due.</summary>
    public MonotonicTime Next =>
        _gaps.TryPeek(out Gap oldest) ? oldest.Since + group.Settings.Retention : MonotonicTime.Never;

    /// <summary>Sets the order for the rumors that arrive from now on.</summary>
    public void Configure(GroupGossipOptions options) => _order = options.Order;

    /// <summary>Records that rumors have arrived which are all new or all known.</summary>
    public WindowResult Record(OriginLog log, in RumorSlice rumors, MonotonicTime now)
    {
        ulong top = log.Window.Top;
        _lost.Clear();
        WindowResult result = log.Window.Record(rumors.Sequence, rumors.Count, _lost);
        ReportLost(log);
        if (result == WindowResult.New && rumors.Sequence > top + 1)
        {
            AddGap(log, rumors.Sequence - 1, now);
        }

        return result;
    }

    /// <summary>Delivers new rumors and those that have waited for them, or buffers them until earlier rumors
    /// arrive.</summary>
    public void Deliver(OriginLog log, in RumorSlice rumors)
    {
        RumorKind kind = rumors.First.Kind;
        bool isLarge = LargeKind.IsLarge(kind);
        if (!group.Peers.IsMember)
        {
            return;
        }

        // Calls that spread by gossip are delivered at once, because their handlers run concurrently anyway.
        bool isOrdered = _order == MessageOrder.Publisher && LargeKind.PayloadKindOf(kind) == RumorKind.Message
            && kind != RumorKind.Invocation;
        if (isOrdered && (isLarge || log.Order is not null || rumors.Last > log.Window.Watermark))
        {
            OrderOf(log).Add(rumors, log.Window.Watermark);
            return;
        }

        if (isLarge)
        {
            OrderOf(log).AddUnordered(rumors.Sequence);
        }
        else
        {
            group.Effects.Deliver(log, rumors);
        }

        log.Order?.Release(log.Window.Watermark);
    }

    /// <summary>Reports a new rumor as lost, because this node refuses it. Later rumors must not wait for it.</summary>
    public void Refuse(OriginLog log, ulong sequence)
    {
        group.Effects.Drop();
        group.Effects.Lose(log.Origin, new SequenceRange(sequence, sequence));
        log.Order?.Release(log.Window.Watermark);
    }

    /// <inheritdoc cref="ReorderBuffer.EndTransfer"/>
    public void EndTransfer(RumorMessage description, RumorMessage? whole) =>
        group.Store.FindOrigin(description.Origin)?.Order?.EndTransfer(description, whole);

    /// <summary>Abandons the missing rumors up to a number, and delivers what has waited for them.</summary>
    public void Abandon(OriginLog log, ulong watermark)
    {
        _lost.Clear();
        log.Window.RaiseWatermark(watermark, _lost);
        ReportLost(log);
        log.Order?.Release(log.Window.Watermark);
    }

    /// <summary>Records that rumors up to a number exist, so that those which do not arrive are abandoned.</summary>
    public void AddGap(OriginLog log, ulong last, MonotonicTime now)
    {
        if (_gaps.Count >= _sweepAt)
        {
            _gaps = new Queue<Gap>(_gaps.Where(static gap => gap.IsOpen));
            _sweepAt = Math.Max(FewGaps, 2 * _gaps.Count);
        }

        if (last > Math.Max(log.Window.Watermark, log.GapsUpTo))
        {
            _gaps.Enqueue(new Gap(log, last, now));
            log.GapsUpTo = last;
            log.MissedInTouch = group.IsInTouch(log.Origin, now) ? last : log.MissedInTouch;
        }
    }

    /// <summary>Abandons the oldest gaps while too much waits.</summary>
    /// <returns>A large payload that must be abandoned, too; null if there is none.</returns>
    public RumorId? EnforceWaitingLimit()
    {
        if (!Waiting.IsOverLimit)
        {
            return null;
        }

        foreach (Gap gap in _gaps)
        {
            while (Waiting.IsOverLimit && gap.IsOpen && gap.Log.Order?.FirstBehindGap is { } first)
            {
                Abandon(gap.Log, first - 1);
            }
        }

        OriginLog? blocked = !Waiting.IsOverLimit ? null : group.Store.Origins
            .Where(static log => log.Order?.Transfers > 0)
            .MaxBy(static log => log.Order!.BlockedShare);
        return blocked is null ? null : new RumorId(group.Peers.Group, blocked.Origin, blocked.Order!.OldestTransfer);
    }

    /// <summary>Abandons the gaps that no member can fill any more.</summary>
    public void Advance(MonotonicTime now)
    {
        while (_gaps.TryPeek(out Gap oldest) && (!oldest.IsOpen || Next <= now))
        {
            _gaps.Dequeue();
            bool mayBeKept = oldest.IsOpen && oldest.Round < OriginLag.TimeoutFactor;
            Abandon(
                oldest.Log, mayBeKept ? Math.Min(oldest.Last, group.FindAbandonLimit(oldest.Log, now)) : oldest.Last);
            if (oldest.IsOpen)
            {
                _gaps.Enqueue(oldest with { Since = now, Round = oldest.Round + 1 });
            }
        }
    }

    /// <summary>Delivers all rumors that wait behind gaps, and reports the gaps as lost, because this node is
    /// leaving.</summary>
    public void CloseGaps()
    {
        while (_gaps.TryDequeue(out Gap gap))
        {
            if (gap.Log.Order?.FirstBehindGap is not null)
            {
                Abandon(gap.Log, Math.Min(gap.Last, gap.Log.Window.Top));
            }

            gap.Log.GapsUpTo = 0;
        }
    }

    private ReorderBuffer OrderOf(OriginLog log) => log.Order ??= new ReorderBuffer(group, log, Waiting);

    /// <summary>Reports each lost range in sequence with the rumors that have waited.</summary>
    private void ReportLost(OriginLog log)
    {
        foreach (SequenceRange range in _lost)
        {
            log.Order?.Release(range.First - 1);
            group.Effects.Lose(log.Origin, range);
        }
    }

    /// <summary>Missing rumors up to a number, with the start of their current timeout and the number of timeouts so
    /// far.</summary>
    private readonly record struct Gap(OriginLog Log, ulong Last, MonotonicTime Since, int Round = 1)
    {
        public bool IsOpen => Last > Log.Window.Watermark;
    }
}
