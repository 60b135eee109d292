using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Computes how many bytes of this node's rumors a member may leave unacknowledged while the member's process,
/// and not its link, delays the acknowledgements.</summary>
/// <remarks>
/// <para>A publisher must slow down for a full link. It need not slow down for a frozen process, whose backlog delays
/// no other member. Two rules tell the cases apart. They are part of rule 5 of docs/internals/flow-control.md.</para>
/// <para>First, acknowledgements on a filling link become late before they stop. So a member that stops right after a
/// fast acknowledgement has <em>stalled</em>: it has frozen, or its thread pool is starved. Its allowance grows with
/// the length of the pause. This ends when an acknowledgement is much later than the pause explains.</para>
/// <para>Second, a thread pool can starve gradually, without a pause. But a link that has carried a rate without a
/// queue is not full at that rate. So any late member is allowed twice that rate multiplied by its lag.</para>
/// </remarks>
internal struct StallAllowance()
{
    /// <summary>The bytes allowed for each second of a stall: a sixth of 100 Mbit/s.</summary>
    private const int StallRate = 2 * 1024 * 1024;

    /// <summary>A request and its acknowledgement pass through the queue of a starved pool several times.</summary>
    private const int StandstillsPerAck = 3;

    /// <summary>By how much a steady stream may exceed its measured rate.</summary>
    private const int RateMargin = 2;

    private static readonly TimeSpan s_rateSpan = TimeSpan.FromSeconds(2);

    /// <summary>The bytes recently covered by fast acknowledgements, which are rare on a full link.</summary>
    private DecayingByteCount _responsive = new(s_rateSpan);
    private TimeSpan _longestStandstill;
    private TimeSpan _latestDelay;

    /// <summary>Gets the delay below which a reply shows neither a queue nor a long distance.</summary>
    public static TimeSpan ResponsiveDelay { get; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets or sets a value indicating whether the link has shown no queue since a fast
    /// acknowledgement.</summary>
    public bool IsLinkFree { get; set; }

    /// <summary>Returns the bytes that the member may leave unacknowledged.</summary>
    /// <param name="standstill">How long an acknowledgement has been outstanding without progress.</param>
    /// <param name="weight">The bytes on the link for each unacknowledged byte.</param>
    public readonly double FindBytes(TimeSpan standstill, double weight)
    {
        TimeSpan lag = TimeSpan.Min(_latestDelay + standstill, MemberWindow.AckTimeout);
        double atFormerRate = lag > MemberWindow.QueueDelay ? RateMargin * _responsive.Sum * (lag / s_rateSpan) : 0;
        return IsLinkFree ? Math.Max(atFormerRate, StallRate / weight * FindStall(standstill).TotalSeconds) : atFormerRate;
    }

    /// <summary>Records an acknowledgement.</summary>
    /// <param name="bytes">The newly acknowledged bytes.</param>
    /// <param name="delay">The time since the last of them was published.</param>
    /// <param name="standstill">How long the member had acknowledged nothing.</param>
    /// <param name="now">The time.</param>
    public void OnAcked(long bytes, TimeSpan delay, TimeSpan standstill, MonotonicTime now)
    {
        _latestDelay = delay;
        if (delay < ResponsiveDelay)
        {
            IsLinkFree = true;
            _longestStandstill = TimeSpan.Zero;
            _responsive.Add(bytes, now - MonotonicTime.Zero);
            return;
        }

        _longestStandstill = TimeSpan.Max(_longestStandstill, standstill);
        IsLinkFree &= delay < TimeSpan.Max(MemberWindow.QueueDelay / 2, StandstillsPerAck * FindStall(standstill));
    }

    private readonly TimeSpan FindStall(TimeSpan standstill) => TimeSpan.Max(standstill, _longestStandstill) - MemberWindow.QueueDelay;
}
