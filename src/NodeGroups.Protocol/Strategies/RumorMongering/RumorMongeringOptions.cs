using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.RumorMongering"/>. Immutable.</summary>
public sealed record RumorMongeringOptions
{
    /// <summary>Gets the number of random members to which a node sends a message in each round.</summary>
    /// <value>1 by default.</value>
    public Fanout Fanout { get; init; } = Fanout.Constant(1);

    /// <summary>Gets the time between a node's gossip rounds. If <see cref="UsesFeedback"/> is true, the interval
    /// should be longer than a round trip, so that reports of duplicates arrive before the next round. The node extends
    /// the interval while those reports arrive late.</summary>
    /// <value>20 milliseconds by default.</value>
    public TimeSpan RoundInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets a value indicating whether receivers report duplicates to the sender. A node stops sending a
    /// message after it has counted <see cref="K"/> copies. If true, the node counts only the copies that were reported
    /// as duplicates. If false, it counts every copy that it sends.</summary>
    /// <value>True by default.</value>
    public bool UsesFeedback { get; init; } = true;

    /// <summary>Gets a value indicating whether a node decides at random when to stop sending a message. If false, the
    /// node stops after the number of copies that the option <see cref="K"/> specifies. If true, it stops with a
    /// probability of 1/K after each copy, and therefore after K copies on average.</summary>
    /// <value>False by default.</value>
    /// <remarks><see cref="UsesFeedback"/> determines which copies count.</remarks>
    public bool UsesCoin { get; init; }

    /// <summary>Gets the number of copies after which a node stops sending a message. If <see cref="UsesFeedback"/> is
    /// true, only the copies that receivers report as duplicates count.</summary>
    /// <value>3 by default; at least 1.</value>
    /// <remarks>With <see cref="UsesFeedback"/> and without <see cref="UsesCoin"/>, the values 1 to 4 miss 20 %, 6 %, 2
    /// % and 0.7 % of the members, which then get the message through repair. The missed share s solves s =
    /// e^(−(K+1)(1−s)).</remarks>
    public int K { get; init; } = 3;

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentNullException.ThrowIfNull(Fanout);
        ArgumentOutOfRangeException.ThrowIfLessThan(K, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RoundInterval, TimeSpan.Zero);
    }

    /// <summary>Writes each parameter to <paramref name="text"/>, or reads each from it.</summary>
    internal RumorMongeringOptions Pass(StrategyText text)
    {
        RumorMongeringOptions defaults = new();
        return new RumorMongeringOptions
        {
            Fanout = text.Pass("fanout", Fanout, defaults.Fanout),
            K = text.Pass("k", K, defaults.K),
            UsesFeedback = !text.Pass("blind", !UsesFeedback),
            UsesCoin = text.Pass("coin", UsesCoin),
            RoundInterval = text.Pass("interval", RoundInterval, defaults.RoundInterval),
        };
    }
}
