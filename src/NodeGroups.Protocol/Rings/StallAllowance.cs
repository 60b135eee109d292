using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>What a member may owe while its process, and not its link, delays its receipts. This is a part of rule 5 of
/// docs/internals/flow-control.md.</summary>
/// <remarks>A link that fills delays receipts before it stops them. So a member that stands still after a responsive receipt has
/// <em>stalled</em>: it has frozen, or its thread pool starves. Its backlog delays no other member. That holds until a receipt is
/// much later than the standstill explains.
/// <para>A pool that starves gradually shows no standstill. But a stream does not fill a link that has carried it without a queue. So
/// any late member may owe what its former rate brings within its lag.</para></remarks>
internal struct StallAllowance()
{
    /// <summary>What passes in a second of a stall: a sixth of 100 Mbit/s.</summary>
    private const int StallRate = 2 * 1024 * 1024;

    /// <summary>A request and its receipt pass the queue of a starved pool several times.</summary>
    private const int StandstillsPerReceipt = 3;

    /// <summary>By how much a steady stream may exceed its measured rate.</summary>
    private const int RateMargin = 2;

    private static readonly TimeSpan s_rateSpan = TimeSpan.FromSeconds(2);

    /// <summary>What the member has lately confirmed in responsive receipts. A full link has only a few of those.</summary>
    private RecentBytes _responsive = new(s_rateSpan);
    private TimeSpan _longestStandstill;
    private TimeSpan _latestDelay;

    /// <summary>Gets the time within which an answer has met neither a queue nor a long distance.</summary>
    public static TimeSpan ResponsiveDelay { get; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets or sets a value indicating whether the link has shown no queue since a responsive receipt.</summary>
    public bool IsLinkFree { get; set; }

    /// <summary>Returns the bytes that the member may owe.</summary>
    /// <param name="standstill">For how long it has owed a receipt and confirmed nothing.</param>
    /// <param name="weight">How many bytes on the link each of those stands for.</param>
    public readonly double FindBytes(TimeSpan standstill, double weight)
    {
        TimeSpan lag = TimeSpan.Min(_latestDelay + standstill, MemberWindow.LongestWait);
        double atFormerRate = lag > MemberWindow.QueueDelay ? RateMargin * _responsive.Sum * (lag / s_rateSpan) : 0;
        return IsLinkFree ? Math.Max(atFormerRate, StallRate / weight * FindStall(standstill).TotalSeconds) : atFormerRate;
    }

    /// <summary>Records a receipt.</summary>
    /// <param name="bytes">What it confirms.</param>
    /// <param name="delay">The time since the last of that was published.</param>
    /// <param name="standstill">For how long the member had confirmed nothing.</param>
    /// <param name="now">The time.</param>
    public void OnConfirmed(long bytes, TimeSpan delay, TimeSpan standstill, MonotonicTime now)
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
        IsLinkFree &= delay < TimeSpan.Max(MemberWindow.QueueDelay / 2, StandstillsPerReceipt * FindStall(standstill));
    }

    private readonly TimeSpan FindStall(TimeSpan standstill) => TimeSpan.Max(standstill, _longestStandstill) - MemberWindow.QueueDelay;
}
