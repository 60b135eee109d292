using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.PushPull"/>. Immutable.</summary>
public sealed record PushPullOptions
{
    /// <summary>Gets the number of random members to which a node sends a new message.</summary>
    /// <value>Null by default: the group's fan-out.</value>
    public Fanout? Fanout { get; init; }

    /// <summary>Gets the time between a node's digest comparisons after a new message.</summary>
    /// <value>20 milliseconds by default.</value>
    public TimeSpan RoundInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets how many times a node compares digests after a new message. With each comparison, far fewer
    /// members lack the message: for example 10 % at first, then 1 %, then 0.01 %.</summary>
    /// <value>4 by default; at least 0.</value>
    public int Rounds { get; init; } = 4;

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(Rounds);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RoundInterval, TimeSpan.Zero);
    }

    /// <summary>Writes each parameter to <paramref name="text"/>, or reads each from it.</summary>
    internal PushPullOptions Pass(StrategyText text)
    {
        PushPullOptions defaults = new();
        return new PushPullOptions
        {
            Fanout = text.Pass("fanout", Fanout, defaults.Fanout),
            Rounds = text.Pass("rounds", Rounds, defaults.Rounds),
            RoundInterval = text.Pass("interval", RoundInterval, defaults.RoundInterval),
        };
    }
}
