using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Provides additional ways to read a subscription.</summary>
public static class SubscriptionExtensions
{
    /// <summary>Reads messages of raw bytes directly from the subscription's buffer. Unlike <c>await foreach</c>, this
    /// method allocates no memory for a steady stream of messages of up to 4 KiB each.</summary>
    /// <param name="subscription">The subscription to read. If several loops read it, each message goes to only one of
    /// them.</param>
    /// <param name="handler">The callback that receives each message and its ID, one at a time, on the thread pool. The
    /// bytes are valid only until the callback returns.</param>
    /// <param name="cancellationToken">A token that stops the reading. Unread messages stay in the
    /// subscription.</param>
    /// <returns>A task that completes when the subscription is disposed, or when the node has stopped and all messages
    /// have been read.</returns>
    /// <remarks>If <paramref name="handler"/> throws, the task fails with that exception, and later messages stay in
    /// the subscription. To find out whether the callback is too slow, check
    /// <see cref="ISubscription{T}.Dropped"/>.</remarks>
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
