using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.PushForever"/>. Immutable.</summary>
public sealed record PushForeverOptions
{
    /// <summary>Gets the number of random members to which a node sends a message in each round.</summary>
    /// <value>1 by default.</value>
    public Fanout Fanout { get; init; } = Fanout.Constant(1);

    /// <summary>Gets the time between a node's gossip rounds.</summary>
    /// <value>20 milliseconds by default.</value>
    public TimeSpan RoundInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets how long a node sends a message after receiving it. With a fan-out of 1, a message reaches n
    /// members after about log2 n + ln n rounds.</summary>
    /// <value>300 milliseconds by default.</value>
    public TimeSpan HotTime { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentNullException.ThrowIfNull(Fanout);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RoundInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(HotTime, TimeSpan.Zero);
    }

    /// <summary>Writes each parameter to <paramref name="text"/>, or reads each from it.</summary>
    internal PushForeverOptions Pass(StrategyText text)
    {
        PushForeverOptions defaults = new();
        return new PushForeverOptions
        {
            Fanout = text.Pass("fanout", Fanout, defaults.Fanout),
            RoundInterval = text.Pass("interval", RoundInterval, defaults.RoundInterval),
            HotTime = text.Pass("hot", HotTime, defaults.HotTime),
        };
    }
}
