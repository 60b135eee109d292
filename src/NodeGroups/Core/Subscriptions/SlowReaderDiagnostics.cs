using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs warnings that name the topics whose subscription readers on this node fall behind or block threads,
/// because the node's metrics do not distinguish topics. Thread-safe.</summary>
internal sealed class SlowReaderDiagnostics(ILogger logger, TimeProvider time)
{
    private readonly RateLimit _blocking = new(time, limit: 1, TimeSpan.FromSeconds(10));
    private readonly RateLimitedLog _overflows = new(time, left => NodeLog.NoticesLeftOut(logger, left, "full subscriptions"));
    private readonly RateLimit _ownHolds = new(time, limit: 10, TimeSpan.FromMinutes(10));

    public void OnOwnHold(TopicKey key, TimeSpan holdLimit)
    {
        if (_ownHolds.TryAcquire())
        {
            GossipLog.ReaderHoldsOwnNode(logger, key.Topic, key.Group.Value, holdLimit.TotalSeconds);
        }
    }

    public void OnFirstOverflow(TopicKey key)
    {
        if (_overflows.TryAcquire())
        {
            GossipLog.SubscriptionFull(logger, key.Topic, key.Group.Value);
        }
    }

    /// <summary>Logs the topic whose readers block the most threads.</summary>
    /// <param name="blocked">The topic of each reader that blocks; not empty.</param>
    public void OnBlocking(TopicKey[] blocked)
    {
        if (_blocking.TryAcquire())
        {
            (TopicKey key, int threads) = blocked.CountBy(static topic => topic).MaxBy(static topic => topic.Value);
            GossipLog.ReaderBlocks(logger, key.Topic, key.Group.Value, threads);
        }
    }
}
