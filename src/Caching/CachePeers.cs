using System.Collections.Concurrent;
using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Knows which members have the same cache, and can therefore publish notices. Thread-safe.</summary>
/// <remarks>A member counts as having it until it has said otherwise, which one of 0.1.1443 or older never does. A
/// cache that is created later makes itself known by its greeting.</remarks>
internal sealed class CachePeers(CacheContext context, string topic)
{
    /// <summary>Up to this size all members are connected with each other, so a question costs no new connection.
    /// </summary>
    private const int ConnectedMembers = 32;

    /// <summary>The time in which members with the cache have greeted, and need not be asked any more.</summary>
    private static readonly TimeSpan s_greetingTime = TimeSpan.FromSeconds(5);

    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_subscribes =
        RpcMethod.CreateBytes("nodegroups.subscribes");

    private readonly ConcurrentDictionary<NodeId, bool> _hasCache = new();

    public bool MayHaveCache(NodeId member) => _hasCache.GetValueOrDefault(member, true);

    public void OnMessage(NodeId origin) => _hasCache[origin] = true;

    public void Forget(NodeId member) => _hasCache.TryRemove(member, out _);

    /// <summary>Asks a member until it has answered, greeted or gone.</summary>
    public async Task AskAsync(Member member, CancellationToken stopping)
    {
        try
        {
            IGroup all = context.Node.All;
            TimeSpan pause = all.View.Members.Count <= ConnectedMembers ? TimeSpan.Zero : s_greetingTime;
            await Task.Delay(pause, context.Clock, stopping).ConfigureAwait(false);
            while (!_hasCache.ContainsKey(member.Id) && all.View.Contains(member.Id) && !context.HasEnded)
            {
                if (await TryAskAsync(member, stopping).ConfigureAwait(false) is { } hasCache)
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

    private async Task<bool?> TryAskAsync(Member member, CancellationToken stopping)
    {
        try
        {
            ReadOnlyMemory<byte> answer = await context.Node
                .CallAsync(member, s_subscribes, Encoding.UTF8.GetBytes(topic), null, stopping).ConfigureAwait(false);
            return answer.Span is not [0];
        }
        catch (CallFailedException failure)
        {
            return failure.Error.Reason is CallResult.UnknownMethod or CallResult.UnknownService ? true : null;
        }
    }
}
