using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.Plumtree"/>. Immutable.</summary>
public sealed record PlumtreeOptions
{
    /// <summary>Gets the number of rings that link the nodes. On each ring, a node is linked to its successor and its
    /// predecessor.</summary>
    /// <value>3 by default; from 1 to 8.</value>
    /// <remarks>More rings tolerate more failures. For every message, each ring costs two announcements per
    /// member.</remarks>
    public int Rings { get; init; } = 3;

    /// <summary>Gets the minimum time between the announcement of a message and the request for its payload. A node
    /// adapts the time to measured latencies, between this value and <see cref="MaximumGraftDelay"/>.</summary>
    /// <value>0.5 milliseconds by default.</value>
    public TimeSpan MinimumGraftDelay { get; init; } = TimeSpan.FromMilliseconds(0.5);

    /// <summary>Gets the maximum time between the announcement of a message and the request for its payload.</summary>
    /// <value>2 seconds by default.</value>
    public TimeSpan MaximumGraftDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Rings, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Rings, 8);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MinimumGraftDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaximumGraftDelay, MinimumGraftDelay);
    }

    /// <summary>Writes each parameter to <paramref name="text"/>, or reads each from it.</summary>
    internal PlumtreeOptions Pass(StrategyText text)
    {
        PlumtreeOptions defaults = new();
        return new PlumtreeOptions
        {
            Rings = text.Pass("rings", Rings, defaults.Rings),
            MinimumGraftDelay = text.Pass("shortest", MinimumGraftDelay, defaults.MinimumGraftDelay),
            MaximumGraftDelay = text.Pass("longest", MaximumGraftDelay, defaults.MaximumGraftDelay),
        };
    }
}
