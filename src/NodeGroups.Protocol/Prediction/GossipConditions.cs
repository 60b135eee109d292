using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The conditions from which a message's route is chosen: the required reliability and the state of the
/// network. Immutable.</summary>
/// <remarks>A node measures loss and latency by its probes. It cannot measure the share of dead members. That share
/// affects only the predictions of a plan, not its route.</remarks>
public sealed record GossipConditions
{
    /// <summary>Gets the default conditions, which apply when nothing is known about the network.</summary>
    public static GossipConditions Default { get; } = new();

    /// <summary>Gets the required probability that every live member gets the message, repair included.</summary>
    /// <value>0.999999; above 0 and below 1.</value>
    public double Reliability { get; init; } = 0.999999;

    /// <summary>Gets the share of messages that are lost.</summary>
    /// <value>0; at least 0 and below 1.</value>
    public double Loss { get; init; }

    /// <summary>Gets the share of members that are dead and still in the view.</summary>
    /// <value>0; at least 0 and below 1.</value>
    public double DeadShare { get; init; }

    /// <summary>Gets the mean one-way latency.</summary>
    /// <value>Null if it is not known; not negative.</value>
    public TimeSpan? Latency { get; init; }

    /// <summary>Gets an upper estimate of the one-way latency. Few messages take longer, so strategies use multiples of
    /// this value as timeouts.</summary>
    /// <value>
    /// 5 milliseconds; not negative. A node measures it by its probes, as half of the mean round trip plus four mean
    /// deviations. Before the first measurement it is
    /// <see cref="GossipSettings.InitialLatency"/>.
    /// </value>
    public TimeSpan LatencyBound { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>Gets a value indicating whether messages follow each other quickly, so that members soon notice a
    /// missing one.</summary>
    /// <value>False by default. A node sets it to true from the third message within 10 seconds. In a group of more
    /// than 100 members, the node itself must publish 32 messages within one second.</value>
    public bool IsStream { get; init; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A value is out of its range.</exception>
    internal void ThrowIfInvalid()
    {
        SpreadMath.ThrowUnless(Reliability is > 0 and < 1, nameof(Reliability), Reliability);
        SpreadMath.ThrowUnlessShare(Loss, nameof(Loss));
        SpreadMath.ThrowUnlessShare(DeadShare, nameof(DeadShare));
        SpreadMath.ThrowUnless(Latency is null || Latency >= TimeSpan.Zero, nameof(Latency), Latency);
        SpreadMath.ThrowUnless(LatencyBound >= TimeSpan.Zero, nameof(LatencyBound), LatencyBound);
    }
}
