namespace NodeGroups.Runtime;

/// <summary>The two steps that the distributed cache takes in its node's shutdown.</summary>
internal interface ICacheShutdown
{
    /// <summary>Waits until another instance has all entries, before the handlers finish. Never throws.</summary>
    /// <param name="timeout">The cache's share of the shutdown timeout; null if the cache chooses its own
    /// timeout.</param>
    Task HandOverAsync(TimeSpan? timeout);

    /// <summary>Hands over what was written since <see cref="HandOverAsync"/>, and closes the cache.</summary>
    /// <param name="timeout">The timeout. A cache that saves its entries has its own timeout.</param>
    Task CloseAsync(TimeSpan timeout);
}
