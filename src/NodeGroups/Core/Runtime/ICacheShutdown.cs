namespace NodeGroups.Runtime;

/// <summary>The two steps that the distributed cache takes in its node's shutdown.</summary>
internal interface ICacheShutdown
{
    /// <summary>Waits until another instance has all entries, before the handlers finish. Never throws.</summary>
    /// <param name="limit">Its share of the node's grace; null if the cache has to find its own time limit.</param>
    Task HandOverAsync(TimeSpan? limit);

    /// <summary>Hands over what was written since <see cref="HandOverAsync"/>, and closes the cache.</summary>
    /// <param name="limit">The time for that. A cache that saves its entries has a time limit of its own.</param>
    Task CloseAsync(TimeSpan limit);
}
