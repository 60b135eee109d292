using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Handles the calls that report the size of this instance's distributed cache or remove its entries
/// (<see cref="CacheToolMethods"/>).</summary>
internal static class CacheToolHandlers
{
    public static void Register(NodeContext node, NodeGroupsCacheOptions options, CacheReplica replica, CacheDiagnostics diagnostics)
    {
        HandlerTable handlers = node.Dispatcher.Handlers;
        LibraryHandlers.Add(handlers, CacheToolMethods.Describe(options.Name), Describe, node.MembersAndTools);
        LibraryHandlers.Add(
            handlers,
            CacheToolMethods.Remove(options.Name),
            (request, call, cancellationToken) =>
            {
                if (request.After == 0)
                {
                    diagnostics.OnClear(call.CallerAddress, isAll: request.Prefix.Length == 0);
                }

                return RemoveAsync(replica, request, cancellationToken);
            },
            node.MembersAndTools);

        CacheSize Describe(Nothing nothing)
        {
            CacheStatistics statistics = replica.Statistics;
            return new CacheSize(
                statistics.Entries, statistics.Bytes, options.BytesLimit, statistics.Evictions, statistics.TagBytes, diagnostics.IsFull, statistics.IsCopyIncomplete);
        }
    }

    /// <summary>Removes entries by ordinary writes, so that an absent instance cannot bring them back.</summary>
    private static async ValueTask<RemovedEntries> RemoveAsync(
        CacheReplica replica, RemovalRequest request, CancellationToken cancellationToken)
    {
        try
        {
            long ticket = PeerRoster.NoTicket;
            while (true)
            {
                if (replica.TryRemoveNext(request.Prefix, request.After, ticket) is var (removed, acked))
                {
                    await acked.WaitAsync(cancellationToken).ConfigureAwait(false);
                    return removed;
                }

                ticket = await replica.CatchUpAsync(CacheLimits.CatchUpTimeout, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (exception is TimeoutException or InvalidOperationException)
        {
            // This instance is behind, or its cache has stopped. Neither is a failure of the handler.
            throw new CallRefusedException(CallResult.Busy, exception.Message);
        }
    }
}
