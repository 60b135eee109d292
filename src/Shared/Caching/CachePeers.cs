using System.Collections.Concurrent;
using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Tracks which members have the same HybridCache or FusionCache, and can therefore publish invalidations.
/// Thread-safe.</summary>
/// <remarks>
/// A member is assumed to have the cache until it denies that in reply to a query. A later message from its cache
/// overrides the denial.
/// </remarks>
internal sealed class CachePeers(CacheContext context, string topic)
{
    /// <summary>Up to this cluster size, all members are connected, so a query needs no new connection.</summary>
    private const int ConnectedMembers = 32;

    /// <summary>The time within which members with the cache send a greeting, which makes a query
    /// unnecessary.</summary>
    private static readonly TimeSpan s_greetingTime = TimeSpan.FromSeconds(5);

    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_subscribes =
        RpcMethod.CreateBytes("nodegroups.subscribes");

    private readonly ConcurrentDictionary<NodeId, bool> _hasCache = new();

    public bool MayHaveCache(NodeId member) => _hasCache.GetValueOrDefault(member, true);

    public void OnMessage(NodeId origin) => _hasCache[origin] = true;

    public void Forget(NodeId member) => _hasCache.TryRemove(member, out _);

    /// <summary>Queries whether a member has the cache, until it replies, sends a greeting or is gone.</summary>
    public async Task QueryAsync(Member member, CancellationToken stopping)
    {
        try
        {
            IGroup all = context.Node.All;
            TimeSpan pause = all.View.Members.Count <= ConnectedMembers ? TimeSpan.Zero : s_greetingTime;
            await Task.Delay(pause, context.Clock, stopping).ConfigureAwait(false);
            while (!_hasCache.ContainsKey(member.Id) && all.View.Contains(member.Id) && !context.HasEnded)
            {
                if (await TryQueryAsync(member, stopping).ConfigureAwait(false) is { } hasCache)
                {
                    _hasCache.TryAdd(member.Id, hasCache);
                    return;
                }

                await Task.Delay(s_greetingTime, context.Clock, stopping).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The cache or the node has ended.
        }
    }

    private async Task<bool?> TryQueryAsync(Member member, CancellationToken stopping)
    {
        try
        {
            ReadOnlyMemory<byte> answer = await context.Node
                .CallAsync(member, s_subscribes, Encoding.UTF8.GetBytes(topic), null, stopping).ConfigureAwait(false);
            return answer.Span is not [0];
        }
        catch (CallFailedException)
        {
            return null;
        }
    }
}
