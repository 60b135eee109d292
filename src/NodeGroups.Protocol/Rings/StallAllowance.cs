using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>What a member may owe while its process, and not its link, delays its receipts. This is a part of rule 5 of
/// docs/internals/flow-control.md.</summary>
/// <remarks>A link that fills delays receipts before it stops them. So a member that stands still after a responsive receipt has
/// <em>stalled</em>: it has frozen, or its thread pool starves. Its backlog delays no other member. That holds until a receipt is
/// much later than the standstill explains.</remarks>
internal struct StallAllowance
{
    /// <summary>What passes in a second at least: a sixth of 100 Mbit/s.</summary>
    private const int LeastRate = 2 * 1024 * 1024;

    /// <summary>A request and its receipt pass the queue of a starved pool several times.</summary>
    private const int StandstillsPerReceipt = 3;

    private TimeSpan _longestStandstill;
    private double _formerRate;

    /// <summary>Gets the time within which an answer has met neither a queue nor a long distance.</summary>
    public static TimeSpan ResponsiveDelay { get; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets or sets a value indicating whether the link has shown no queue since a responsive receipt.</summary>
    public bool IsLinkFree { get; set; }

    /// <summary>Returns the bytes that the member may owe.</summary>
    /// <param name="standstill">For how long it has owed a receipt and confirmed nothing.</param>
    public readonly double FindBytes(TimeSpan standstill) =>
        IsLinkFree ? Math.Max(LeastRate, 2 * _formerRate) * FindStall(standstill).TotalSeconds : 0;

    /// <summary>Records a receipt.</summary>
    /// <param name="delay">The time since the last of what it confirms was published.</param>
    /// <param name="standstill">For how long the member had confirmed nothing.</param>
    /// <param name="rate">The bytes that it has lately confirmed in a second.</param>
    public void OnConfirmed(TimeSpan delay, TimeSpan standstill, double rate)
    {
        if (delay < ResponsiveDelay)
        {
            IsLinkFree = true;
            _longestStandstill = TimeSpan.Zero;
            _formerRate = rate;
            return;
        }

        _longestStandstill = TimeSpan.Max(_longestStandstill, standstill);
        IsLinkFree &= delay < TimeSpan.Max(MemberWindow.QueueDelay / 2, StandstillsPerReceipt * FindStall(standstill));
    }

    private readonly TimeSpan FindStall(TimeSpan standstill) => TimeSpan.Max(standstill, _longestStandstill) - MemberWindow.QueueDelay;
}
