using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The repair state of one node in the gossip simulation (<see cref="SpreadModel"/>): its digest schedule and its
/// missing rumors.
/// </summary>
internal sealed class NodeRepair
{
    private readonly GossipSettings _settings;
    private readonly DeterministicRandom _random;

    public NodeRepair(GossipSettings settings, GossipDelays delays, DeterministicRandom random)
    {
        _settings = settings;
        _random = random;
        Missing = new MissingRumors(settings, delays);
        Schedule = new RepairSchedule(settings, delays, Missing, random);
    }

    public MissingRumors Missing { get; }

    public RepairSchedule Schedule { get; }

    /// <summary>Gets or sets the tick of the event that wakes the node; <see cref="long.MaxValue"/> if there is
    /// none.</summary>
    public long WakeAt { get; set; } = long.MaxValue;

    /// <summary>Gets the time of the next work.</summary>
    public MonotonicTime Next => MonotonicTime.Min(Missing.Next, Schedule.Next);

    /// <summary>Loads this state into the CPU cache.</summary>
    public long Prefetch() => Next.Ticks + WakeAt;

    /// <summary>Counts and skips the rounds until repair has slowed down to its idle interval.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="receivedShare">The share of peers' digests that arrive here.</param>
    public long CountRemaining(MonotonicTime now, double receivedShare) =>
        DigestEstimate.CountToIdle(Schedule, now, receivedShare, lag: default, _settings, _random);
}
