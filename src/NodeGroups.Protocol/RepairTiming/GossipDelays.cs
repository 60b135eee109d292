using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Computes the delays and timeouts of gossip repair as multiples of the measured network latency, with the
/// settings as minimums.</summary>
/// <remarks>Before the first measurement, the latency is <see cref="GossipSettings.InitialLatency"/>.</remarks>
internal sealed class GossipDelays(GossipSettings settings, LatencyEstimate latency, Func<ProcessLag>? readLag = null)
{
    private (int Members, double Hops) _reach;

    /// <summary>Gets the mean latency.</summary>
    public TimeSpan Mean => latency.IsKnown ? latency.Mean : settings.InitialLatency;

    /// <summary>Gets the latency that few messages exceed; at most a second.</summary>
    public TimeSpan Bound => latency.IsKnown ? latency.Bound : settings.InitialLatency;

    /// <summary>Gets the time between the end of a spread and the first digest, and between the first
    /// digests.</summary>
    public TimeSpan FirstRepair => TimeSpan.Max(settings.FirstRepairDelay, Mean / 4);

    /// <summary>Gets the shortest time to wait for a rumor that a peer has.</summary>
    public TimeSpan Pull => TimeSpan.Max(settings.MinimumPullDelay, Bound / 8);

    /// <summary>Gets the shortest timeout for the reply to a pull: a little more than a round trip.</summary>
    public TimeSpan ReplyTimeout => TimeSpan.Max(settings.RepairInterval / 4, (2 * Mean) + (Bound / 4));

    /// <summary>Gets how long a reply may be queued inside this process while the process lags. The limit leaves time
    /// for several requests while members retain a rumor.</summary>
    public TimeSpan InProcess => TimeSpan.Min(readLag?.Invoke().Allowance ?? TimeSpan.Zero, settings.Retention / 8);

    /// <summary>Gets the longest time between rounds of repair while new rumors arrive.</summary>
    public TimeSpan RepairInterval => TimeSpan.Max(settings.RepairInterval, 4 * Bound);

    /// <summary>Gets how much longer a rumor spreads. Earlier digests would list rumors that are still in
    /// flight.</summary>
    /// <remarks>With four copies from each node, all members are reached within ½ log₂ n hops.</remarks>
    /// <param name="hops">The number of hops to this node.</param>
    /// <param name="members">The number of members.</param>
    public TimeSpan SpreadLeft(int hops, int members)
    {
        if (_reach.Members != members)
        {
            _reach = (members, 0.5 * Math.Log2(Math.Max(1, members)));
        }

        return _reach.Hops > hops ? (_reach.Hops - hops) * Mean : TimeSpan.Zero;
    }
}
