namespace NodeGroups.Caching;

/// <summary>The caches of one registration in several containers. Those of one host share a node, and a cache skips the
/// notices of its own node, so they get each other's notices from here. Thread-safe.</summary>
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

    public void Notify(ClusterHybridCache sender, Notice notice)
    {
        foreach (ClusterHybridCache cache in _caches)
        {
            if (cache != sender && cache.IsSameAs(sender))
            {
                cache.Receive(notice);
            }
        }
    }
}
