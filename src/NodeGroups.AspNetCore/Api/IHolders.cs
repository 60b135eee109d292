namespace NodeGroups;

/// <summary>Keeps keys on this instance, so that requests for them are <see href="../docs/routing.md">routed</see>
/// here. <c>AddNodeGroupsRouting</c> registers this service. Thread-safe.</summary>
/// <remarks>A hold avoids duplicate work, but it is not a lock. During a network partition, or after a freeze, two
/// instances can hold the same key.</remarks>
public interface IHolders
{
    /// <summary>Holds a key on this instance until the result is disposed.</summary>
    /// <param name="key">The key, such as <c>jobs/42</c>. It is case-sensitive, and shared by all instances with the
    /// same application name.</param>
    /// <param name="cancellationToken">Cancels waiting. It does not affect the hold.</param>
    /// <returns>The hold; null if any instance has a hold of the key, or if another instance keeps the key.</returns>
    /// <remarks>If another instance runs routed requests for the key, the call waits up to two seconds for them, and
    /// then returns null. In a request that was routed by the same key, the call needs no network. A shutdown waits for
    /// each hold, up to the host's <c>ShutdownTimeout</c>.</remarks>
    /// <exception cref="ArgumentException">The key is null or empty.</exception>
    /// <exception cref="TimeoutException">The instances did not agree on the key within 15 seconds.</exception>
    /// <exception cref="InvalidOperationException">This instance already has 100,000 keys in use, or the host has
    /// not started. Holds work from <c>IHostedService.StartAsync</c> on.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped its hosted services.</exception>
    ValueTask<IKeyHold?> TryHoldAsync(string key, CancellationToken cancellationToken = default);
}
