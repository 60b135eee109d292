using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Tracks a bounded number of rumors that peers have announced (by sending only their IDs) but that have not arrived,
/// and decides when and from which announcer to request each rumor.
/// </summary>
/// <remarks>
/// <para>An announcement can overtake the payload, which travels along the tree. A request that is sent too early
/// causes a redundant copy (Leitão, Pereira and Rodrigues, 2007). So the timeout adapts to the lag, which is the time
/// by which a payload arrives later than expected. The timeout is three times the longest of the last 256 to 512
/// lags.</para>
/// <para>While a route is being repaired, a lag includes the timeouts of other nodes, and the timeouts would amplify
/// each other. So the learned timeout is at most eight times the longest time from a request to its reply. A requested
/// payload does not count as a lag, unless the unrequested copy also arrives, which shows that the request was too
/// early.</para>
/// <para>In the 64 bits of state of a rumor, bit 0 means that it arrived as a reply, bit 1 that it arrived by repair,
/// and bit 2 that a reply is still expected. After a reply or a repair, the higher bits hold the expected arrival
/// time.</para>
/// </remarks>
/// <param name="waits">The minimum and maximum timeouts, which override the learned timeout.</param>
internal sealed class AnnouncementTable(AnnouncementWaits waits)
{
    private const ulong ReplyBit = 1;
    private const ulong RepairBit = 2;
    private const ulong AwaitedBit = 4;
    private const int Limit = 16_384;
    private const int RequestLimit = 40;
    private readonly Dictionary<(NodeId Origin, ulong Sequence), AnnouncedRumor> _announced = [];
    private LearnedDelay _lag = new(3, waits.Maximum);
    private LearnedDelay _replyDelay = new(8, waits.Maximum);
    private bool _hasReplySample;

    /// <summary>
    /// Gets a value indicating whether so many rumors are missing that they are probably waiting in queues.
    /// </summary>
    public bool AreManyAwaited => QueueingDelay.Of(_announced.Count) > TimeSpan.Zero;

    /// <summary>Gets the current minimum wait for a late payload.</summary>
    public TimeSpan DelayIn(IGossipContext context) => DelayOf(waits.Arrival, context);

    /// <summary>Records an announcement. The first announcement of a missing rumor starts a timer.</summary>
    /// <param name="rumor">The rumor.</param>
    /// <param name="announcer">The node that has the rumor.</param>
    /// <param name="hopsLeft">The number of hops until the payload should arrive; null if it is sent only on
    /// request.</param>
    /// <param name="context">The group.</param>
    public void Add(in RumorId rumor, NodeId announcer, int? hopsLeft, IGossipContext context)
    {
        if (context.Knows(rumor))
        {
            return;
        }

        if (_announced.Count >= Limit)
        {
            _announced.Clear();
        }

        ref AnnouncedRumor entry =
            ref CollectionsMarshal.GetValueRefOrAddDefault(_announced, KeyOf(rumor), out bool exists);
        entry.Add(announcer);
        if (!exists)
        {
            TimeSpan inTransit = (hopsLeft ?? 0) * MeanLatency(context);
            entry.ExpectedAt = context.Now + inTransit;
            context.SetTimer(rumor, hopsLeft is null ? TimeSpan.Zero : inTransit + DrawDelay(waits.Arrival, context));
        }
        else if (hopsLeft is null && entry.Requests == 0)
        {
            context.SetTimer(rumor, TimeSpan.Zero);
        }
    }

    /// <summary>Handles a timer: chooses an announcer to send a request to, and starts the next timer.</summary>
    /// <returns>False if no request is due, or if too many were sent and the rumor is left to repair.</returns>
    public bool TryChoose(in RumorId rumor, IGossipContext context, out NodeId announcer)
    {
        announcer = default;
        ref AnnouncedRumor entry = ref CollectionsMarshal.GetValueRefOrNullRef(_announced, KeyOf(rumor));
        if (Unsafe.IsNullRef(ref entry))
        {
            return false;
        }

        if (entry.Requests >= RequestLimit || context.Knows(rumor))
        {
            _announced.Remove(KeyOf(rumor));
            return false;
        }

        if (context.Now < entry.Due)
        {
            // This timer is outdated: a request was sent before it expired.
            return false;
        }

        announcer = entry.At(entry.Requests++ % entry.Count);
        entry.RequestedAt = context.Now;
        TimeSpan delay = DrawDelay(waits.Reply, context);
        entry.Due = context.Now + delay;
        context.SetTimer(rumor, delay);
        return true;
    }

    /// <summary>
    /// Counts consecutive rumors of a fast stream up to and including the first announced rumor, so that
    /// <see cref="Complete"/> is called for that rumor. Counts all if none was announced. Only every 32nd rumor is
    /// checked; see <see cref="HeldAnnouncements"/>.
    /// </summary>
    public int CountUntilAnnounced(in RumorId first, int count)
    {
        const int Every = (int)HeldAnnouncements.Every;
        for (int i = -(int)first.Sequence & (Every - 1); i < count && _announced.Count > 0; i += Every)
        {
            if (_announced.ContainsKey((first.Origin, first.Sequence + (ulong)i)))
            {
                return i + 1;
            }
        }

        return count;
    }

    /// <summary>Removes a rumor that has arrived.</summary>
    /// <returns>Whether to forward the rumor; false if repair fetched it without a request from the strategy.</returns>
    public bool Complete(in RumorHeader rumor, IGossipContext context)
    {
        if (_announced.Count == 0 && !rumor.IsRepair)
        {
            return true;
        }

        bool wasAnnounced = _announced.Remove(KeyOf(rumor.Id), out AnnouncedRumor entry);
        bool isReply = wasAnnounced && entry.LastRequested == rumor.From;
        ref ulong state = ref context.StateOf(rumor.Id);
        if (isReply)
        {
            _replyDelay.AddLag(context.Now - entry.RequestedAt);
            _hasReplySample = true;
            state = ((ulong)entry.ExpectedAt.Ticks << 3) | ReplyBit;
        }
        else if (rumor.IsRepair)
        {
            state = wasAnnounced ? ((ulong)entry.ExpectedAt.Ticks << 3) | RepairBit : RepairBit;
        }
        else if (wasAnnounced)
        {
            _lag.AddLag(context.Now - entry.ExpectedAt);
            state = entry.Requests > 0 ? AwaitedBit : 0;
        }

        return isReply || !rumor.IsRepair;
    }

    /// <summary>Records and classifies a duplicate payload.</summary>
    public DuplicateKind OnDuplicate(in GossipMessage payload, IGossipContext context)
    {
        ref ulong state = ref context.StateOf(payload.Rumor);
        if (payload.Value != 0)
        {
            bool wasAwaited = (state & AwaitedBit) != 0;
            state &= ~AwaitedBit;
            return wasAwaited ? DuplicateKind.Redundant : DuplicateKind.Repair;
        }

        if (state >> 3 != 0)
        {
            _lag.AddLag(context.Now - MonotonicTime.FromOrigin(new TimeSpan((long)(state >> 3))));
            state &= RepairBit;
        }

        bool wasRepaired = (state & RepairBit) != 0;
        state &= ~RepairBit;
        return wasRepaired ? DuplicateKind.FirstOnRoute : DuplicateKind.Redundant;
    }

    private static (NodeId, ulong) KeyOf(in RumorId rumor) => (rumor.Origin, rumor.Sequence);

    private static TimeSpan MeanLatency(IGossipContext context) =>
        context.Conditions.Latency ?? context.Conditions.LatencyBound;

    /// <summary>Gets the timeout: a multiple of the latency, or the learned delay if that is longer.</summary>
    private TimeSpan DelayOf(LatencyMultiple least, IGossipContext context)
    {
        TimeSpan shortest = least.In(context);
        shortest = shortest < waits.Minimum ? waits.Minimum : shortest > waits.Maximum ? waits.Maximum : shortest;
        TimeSpan lag = _lag.AtLeast(shortest);
        TimeSpan answer = _replyDelay.AtLeast(shortest);
        return _hasReplySample && answer < lag ? answer : lag;
    }

    private TimeSpan DrawDelay(LatencyMultiple least, IGossipContext context)
    {
        TimeSpan delay = TimeSpan.Min(DelayOf(least, context) + QueueingDelay.Of(_announced.Count), waits.Maximum);
        return delay + TimeSpan.FromTicks((long)(delay.Ticks * waits.Jitter * context.NextRandom(1024) / 1024));
    }
}
