namespace NodeGroups.Delivery;

/// <summary>The options of a subscriber; see <c>AddNodeGroupsSubscriber</c>.</summary>
/// <typeparam name="TService">The subscriber's service.</typeparam>
public sealed class SubscriberOptions<TService>
{
    /// <summary>Gets or sets the group whose messages the subscriber gets. The node joins that live group for it.</summary>
    /// <value><see cref="GroupName.All"/> by default.</value>
    public GroupName Group { get; set; } = GroupName.All;

    /// <summary>Gets or sets a value indicating whether it also gets the messages that are
    /// <see href="../docs/reference/delivery.md#history">older than the application</see>.</summary>
    /// <value>False by default.</value>
    public bool IncludesHistory { get; set; }

    /// <summary>Gets or sets a function that runs when messages <see href="../docs/gossip.md#handle-missed-messages">were or
    /// may have been missed</see>, and can reload your data. It has a scope of its own, and never runs beside a message. If it
    /// throws, it is repeated after a pause. If messages were waiting, it runs again after them.</summary>
    /// <value>Null by default: losses are only logged and counted.</value>
    public Func<TService, LossReport, CancellationToken, Task>? OnLoss { get; set; }
}
