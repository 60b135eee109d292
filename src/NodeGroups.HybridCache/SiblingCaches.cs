namespace NodeGroups.Caching;

/// <summary>
/// Forwards invalidations between HybridCaches that different service providers created from one registration. Such
/// caches can share a node, and a cache evicts no key or tag for gossip from its own node. Thread-safe.
/// </summary>
internal sealed class SiblingCaches
{
    private readonly Lock _lock = new();
    private volatile ClusterHybridCache[] _caches = [];

    public void Add(ClusterHybridCache cache)
    {
        lock (_lock)
        {
            _caches = [.. _caches, cache];
        }
    }

    public void Remove(ClusterHybridCache cache)
    {
        lock (_lock)
        {
            _caches = Array.FindAll(_caches, other => other != cache);
        }
    }

    public void Notify(ClusterHybridCache sender, Invalidation invalidation)
    {
        foreach (ClusterHybridCache cache in _caches)
        {
            if (cache != sender && cache.IsSameAs(sender))
            {
                cache.Receive(invalidation);
            }
        }
    }
}
