using NodeGroups.Gossip;

namespace NodeGroups;

/// <summary>Parameters of <see cref="GossipStrategies.Tree(TreeOptions?)"/>. Immutable.</summary>
public sealed record TreeOptions
{
    /// <summary>Gets the number of members to which a node of the tree forwards a message.</summary>
    /// <value>4 by default. A value below 1 is treated as 1.</value>
    /// <remarks>The measured loss does not affect this number, because members measure different values but must
    /// compute the same tree.</remarks>
    public Fanout Arity { get; init; } = Fanout.Constant(4);

    /// <summary>Gets the number of rings on which a node announces each message to its successor. Announcements let a
    /// member notice a message that the tree failed to deliver.</summary>
    /// <value>3 by default; from 0 to 7. With 0, members wait for repair.</value>
    /// <remarks>For every message, each ring costs one announcement per member. A node that receives a message late
    /// announces it on all rings, unless this value is 0.</remarks>
    public int AnnouncementRings { get; init; } = 3;

    /// <summary>Gets the minimum delay before a node requests an announced message. The delay starts when the tree
    /// should have delivered the message.</summary>
    /// <value>0.5 milliseconds by default.</value>
    /// <remarks>A node adapts the delay to measured latencies, between this value and
    /// <see cref="MaximumRequestDelay"/>.</remarks>
    public TimeSpan MinimumRequestDelay { get; init; } = TimeSpan.FromMilliseconds(0.5);

    /// <summary>Gets the maximum delay before a node requests an announced message.</summary>
    /// <value>2 seconds by default.</value>
    public TimeSpan MaximumRequestDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Checks the parameters.</summary>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    internal void ThrowIfInvalid()
    {
        ArgumentNullException.ThrowIfNull(Arity);
        ArgumentOutOfRangeException.ThrowIfNegative(AnnouncementRings);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(AnnouncementRings, 7);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MinimumRequestDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaximumRequestDelay, MinimumRequestDelay);
    }

    /// <summary>Writes each parameter to <paramref name="text"/>, or reads each from it.</summary>
    internal TreeOptions Pass(StrategyText text)
    {
        TreeOptions defaults = new();
        return new TreeOptions
        {
            Arity = text.Pass("fanout", Arity, defaults.Arity),
            AnnouncementRings = text.Pass("rings", AnnouncementRings, defaults.AnnouncementRings),
            MinimumRequestDelay = text.Pass("shortest", MinimumRequestDelay, defaults.MinimumRequestDelay),
            MaximumRequestDelay = text.Pass("longest", MaximumRequestDelay, defaults.MaximumRequestDelay),
        };
    }
}
