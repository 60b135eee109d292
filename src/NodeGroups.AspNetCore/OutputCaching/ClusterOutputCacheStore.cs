using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.OutputCaching;

/// <summary>
/// The store of ASP.NET Core's output cache. It keeps responses in the framework's in-memory store, and sends each
/// eviction by tag to all instances. Thread-safe.
/// </summary>
internal sealed class ClusterOutputCacheStore : IOutputCacheStore
{
    /// <summary>The longest time for which a silent member delays an eviction. The message reaches it later.</summary>
    private static readonly CallOptions s_options = new() { Timeout = TimeSpan.FromMilliseconds(500) };

    private readonly Func<IOutputCacheStore> _createMemory;
    private readonly INode _node;
    private readonly Counter<long> _cleared;

    /// <summary>Shared by all service providers that use the node.</summary>
    private readonly StrongBox<IOutputCacheStore> _memory;

    public ClusterOutputCacheStore(IServiceProvider services, Func<IServiceProvider, object> createMemory)
    {
        NodeStarter starter = NodeLifecycleService.FindStarter(services, "AddNodeGroupsOutputCache()");
        _node = starter.Node;
        _createMemory = () => (IOutputCacheStore)createMemory(services);
        _memory = starter.Shared.GetOrAdd(typeof(ClusterOutputCacheStore), () => new StrongBox<IOutputCacheStore>(_createMemory()));
        _cleared = services.GetRequiredService<IMeterFactory>().Create(NodeGroupsTelemetry.SourceName).CreateCounter<long>(
            "nodegroups.output_cache.cleared",
            "{clear}",
            "How often the output cache was cleared because it may have missed an eviction.");
    }

    public static Topic<ReadOnlyMemory<byte>> Evictions { get; } = Topic.CreateBytes("nodegroups.output-cache.evictions");

    public static RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Evict { get; } = RpcMethod.CreateBytes("nodegroups.output-cache.evict");

    private IOutputCacheStore Memory => Volatile.Read(ref _memory.Value!);

    public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken) => Memory.GetAsync(key, cancellationToken);

    public ValueTask SetAsync(string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        string[]? hashes = tags is null ? null : Array.ConvertAll(tags, static tag => Convert.ToHexString(Hash(tag)));
        return Memory.SetAsync(key, value, hashes, validFor, cancellationToken);
    }

    /// <summary>Ignores the token: the data has changed already, so a request that is aborted now must still evict everywhere.</summary>
    public async ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> hash = Hash(tag);
        await EvictHereAsync(hash).ConfigureAwait(false);
        await _node.EnsureStartedAsync(CancellationToken.None).ConfigureAwait(false);

        // The call lets the user's next request see the change. Gossip also reaches an instance that is briefly
        // unreachable.
        await Task.WhenAll(
            _node.All.CallAllAsync(Evict, hash, s_options, CancellationToken.None).AsTask(),
            _node.All.GossipAsync(Evictions, hash, CancellationToken.None).AsTask()).ConfigureAwait(false);
    }

    public Task EvictHereAsync(ReadOnlyMemory<byte> hash) =>
        Memory.EvictByTagAsync(Convert.ToHexString(hash.Span), CancellationToken.None).AsTask();

    /// <summary>Drops all pages, because this instance may have missed an eviction.</summary>
    public Task ClearAsync()
    {
        Volatile.Write(ref _memory.Value, _createMemory());
        _cleared.Add(1, new KeyValuePair<string, object?>(NodeGroupsTelemetry.NodeTag, _node.Name));
        return Task.CompletedTask;
    }

    /// <summary>Hashes a tag, so that a tag of any length and characters fits into a frame.</summary>
    private static byte[] Hash(string tag)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return SHA256.HashData(MemoryMarshal.AsBytes(tag.AsSpan()))[..16];
    }
}
