using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Further ways to read a subscription.</summary>
public static class SubscriptionExtensions
{
    /// <summary>Reads messages of raw bytes where they wait. Unlike <c>await foreach</c>, this allocates nothing for
    /// the messages of a stream, up to 4 KiB each. <see cref="ISubscription{T}.Dropped"/> tells whether the handler is
    /// too slow.</summary>
    /// <param name="subscription">The subscription. With several readers, each message goes to one of them.</param>
    /// <param name="handler">Gets each message and its id, one at a time, on the thread pool. The bytes are valid only
    /// during the call. If it throws, so does the task, and the later messages stay in the subscription.</param>
    /// <param name="cancellationToken">Ends the reading. Unread messages stay in the subscription.</param>
    /// <returns>A task that completes when the subscription is disposed, or its node has stopped and all is
    /// read.</returns>
    /// <exception cref="ArgumentNullException">An argument is null.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static Task ReadInPlaceAsync(
        this ISubscription<ReadOnlyMemory<byte>> subscription,
        Action<ReadOnlySpan<byte>, RumorId> handler,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subscription);
        ArgumentNullException.ThrowIfNull(handler);
        return subscription is Subscription own && subscription.Topic.IsBytes
            ? own.ReadPayloadsAsync(handler, cancellationToken)
            : EnumerateAsync(subscription, handler, cancellationToken);
    }

    private static async Task EnumerateAsync(
        ISubscription<ReadOnlyMemory<byte>> subscription,
        Action<ReadOnlySpan<byte>, RumorId> handler,
        CancellationToken cancellationToken)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await foreach (var rumor in subscription.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            handler(rumor.Value.Span, rumor.Id);
        }
    }
}
