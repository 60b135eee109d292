using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.RumorMongering"/>. Immutable.</summary>
public sealed record RumorMongeringOptions
{
    /// <summary>Gets the number of random members to which a node sends a rumor in each round.</summary>
    /// <value>1 by default.</value>
    public Fanout Fanout { get; init; } = Fanout.Constant(1);

    /// <summary>Gets the time between the rounds of a node. With feedback, it should exceed a round trip. It grows
    /// while feedback comes later than that.</summary>
    /// <value>20 milliseconds by default.</value>
    public TimeSpan RoundInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Gets a value indicating whether members report that they knew a rumor already, and only these contacts count
    /// towards <see cref="K"/>. Otherwise all contacts count.
    /// </summary>
    /// <value>True by default.</value>
    public bool UsesFeedback { get; init; } = true;

    /// <summary>
    /// Gets a value indicating whether each contact that counts stops the sending with probability 1/<see cref="K"/>.
    /// Otherwise the K-th one stops it.
    /// </summary>
    /// <value>False by default.</value>
    public bool UsesCoin { get; init; }

    /// <summary>Gets the number of contacts after which a node stops to send a rumor.</summary>
    /// <value>3 by default; at least 1.</value>
    /// <remarks>With feedback and without a coin, the values 1 to 4 miss 20 %, 6 %, 2 % and 0.7 % of the members;
    /// repair reaches the rest. The share s solves s = e^(−(K+1)(1−s)).</remarks>
    public int K { get; init; } = 3;

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentNullException.ThrowIfNull(Fanout);
        ArgumentOutOfRangeException.ThrowIfLessThan(K, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RoundInterval, TimeSpan.Zero);
    }

    /// <summary>Writes each parameter to a text, or reads it.</summary>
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
