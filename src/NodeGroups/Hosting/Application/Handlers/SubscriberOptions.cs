namespace NodeGroups.Delivery;

/// <summary>The options of a subscriber; see <c>AddNodeGroupsSubscriber</c>.</summary>
/// <typeparam name="TService">The subscriber's service.</typeparam>
public sealed class SubscriberOptions<TService>
{
    /// <summary>Gets or sets the group whose messages the subscriber receives. If it is a live group, the node joins it
    /// automatically.</summary>
    /// <value><see cref="GroupName.All"/> by default.</value>
    public GroupName Group { get; set; } = GroupName.All;

    /// <summary>Gets or sets a value indicating whether the subscriber also receives messages that were
    /// <see href="../docs/reference/delivery.md#history">published before the application started</see>.</summary>
    /// <value>False by default.</value>
    public bool IncludesHistory { get; set; }

    /// <summary>Gets or sets a callback that runs when messages
    /// <see href="../docs/gossip.md#handle-missed-messages">were or may have been missed</see>. Use the callback to
    /// reload your data. It gets its own dependency injection scope, and never runs concurrently with the subscriber.
    /// If the callback throws, it is retried after a delay. If messages are still queued for the subscriber when the
    /// callback runs, the callback runs again after the subscriber has processed them.</summary>
    /// <value>Null by default: losses are only logged and counted.</value>
    public Func<TService, LossReport, CancellationToken, Task>? OnLoss { get; set; }
}
