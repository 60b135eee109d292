using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.AntiEntropy"/>. Immutable.</summary>
public sealed record AntiEntropyOptions
{
    /// <summary>Gets the number of random members with which a node compares digests in each round.</summary>
    /// <value>1 by default.</value>
    public Fanout Fanout { get; init; } = Fanout.Constant(1);

    /// <summary>Gets the time between a node's gossip rounds.</summary>
    /// <value>50 milliseconds by default.</value>
    public TimeSpan RoundInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentNullException.ThrowIfNull(Fanout);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RoundInterval, TimeSpan.Zero);
    }

    /// <summary>Writes each parameter to <paramref name="text"/>, or reads each from it.</summary>
    internal AntiEntropyOptions Pass(StrategyText text)
    {
        AntiEntropyOptions defaults = new();
        return new AntiEntropyOptions
        {
            Fanout = text.Pass("fanout", Fanout, defaults.Fanout),
            RoundInterval = text.Pass("interval", RoundInterval, defaults.RoundInterval),
        };
    }
}
