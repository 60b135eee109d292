using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Caching;

/// <summary>Reloads the removal times of some HybridCache tags from the L2 cache.</summary>
internal delegate ValueTask TagRefresh(string[] tags, CancellationToken cancellationToken);

/// <summary>Wraps HybridCache's L2 cache. It discards the writes that applying a received invalidation would cause
/// (<see cref="LocalInvalidationScope"/>), and factory results that are already invalidated.</summary>
/// <remarks>
/// The public methods that read must not be <c>async</c>, or HybridCache would not see the <see cref="Load"/> that they
/// set. The synchronous methods are unguarded, because HybridCache does not call them.
/// </remarks>
internal class GuardedL2Cache(
    IDistributedCache level, InvalidationHistory history, CacheContext context, TagRefresh refreshTags) : IDistributedCache
{
    private readonly IDistributedCache _level = level;

    public RecentFills Fills { get; } = new();

    public static GuardedL2Cache Create(
        IDistributedCache level, InvalidationHistory history, CacheContext context, TagRefresh refreshTags) =>
        level is IBufferDistributedCache buffered
            ? new Buffered(buffered, history, context, refreshTags)
            : new GuardedL2Cache(level, history, context, refreshTags);

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        StoredFormat.IsTagKey(key) ? _level.GetAsync(key, token) : ReadAsync(BeginLoad(key), token);

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        WriteAsync(key, value, () => new ValueTask(_level.SetAsync(key, value, options, token))).AsTask();

    public Task RemoveAsync(string key, CancellationToken token = default) =>
        LocalInvalidationScope.Current is null ? _level.RemoveAsync(key, token) : Task.CompletedTask;

    public Task RefreshAsync(string key, CancellationToken token = default) => _level.RefreshAsync(key, token);

    public byte[]? Get(string key) => _level.Get(key);

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => _level.Set(key, value, options);

    public void Remove(string key) => _level.Remove(key);

    public void Refresh(string key) => _level.Refresh(key);

    public async Task<long?> ReadTagTimeAsync(string tag, CancellationToken token) =>
        StoredFormat.ReadTagTime(await _level.GetAsync(StoredFormat.KeyOfTag(tag), token).ConfigureAwait(false));

    /// <summary>Waits until a factory result is written, and returns whether the L2 cache still has it.</summary>
    public async Task<bool> StillHasAsync(string key, FillWrite write)
    {
        await write.Ended.ConfigureAwait(false);
        return await _level.GetAsync(key).ConfigureAwait(false) is { } stored && write.HasWritten(stored);
    }

    private Load BeginLoad(string key) => new Load(history, LoadSource.L2Cache, key, history.Latest).MakeCurrent();

    private async Task<byte[]?> ReadAsync(Load load, CancellationToken token)
    {
        byte[]? entry = await _level.GetAsync(load.Key, token).ConfigureAwait(false);
        if (entry is not null)
        {
            await OnFoundAsync(load, entry, token).ConfigureAwait(false);
        }

        return entry;
    }

    /// <summary>Takes the tags from the entry, because a reader need not name them.</summary>
    private ValueTask OnFoundAsync(Load load, ReadOnlySpan<byte> entry, CancellationToken token)
    {
        load.Tags = StoredFormat.ReadTags(entry);
        if (StoredFormat.HasUnknownVersion(entry))
        {
            context.Diagnostics.OnUnknownFormat(entry[1]);
        }

        return refreshTags(load.Tags ?? [], token);
    }

    private ValueTask WriteAsync(string key, ReadOnlySpan<byte> entry, Func<ValueTask> write)
    {
        if (LocalInvalidationScope.Current is not null)
        {
            return ValueTask.CompletedTask;
        }

        return Load.CurrentOf(history) is { Source: LoadSource.Factory } fill && fill.Key == key
            ? WriteFillAsync(fill, new FillWrite(fill.StartedAt, entry), write)
            : write();
    }

    private async ValueTask WriteFillAsync(Load fill, FillWrite record, Func<ValueTask> write)
    {
        // The write is recorded first, so that an invalidation either finds the record or prevents the write.
        Fills.Add(fill.Key, record);
        try
        {
            if (!fill.IsStale)
            {
                await write().ConfigureAwait(false);
            }
        }
        finally
        {
            record.End(context.Now);
        }
    }

    /// <summary>The wrapper for an L2 cache that supports buffers instead of arrays, as Redis does.</summary>
    private sealed class Buffered(
        IBufferDistributedCache level, InvalidationHistory history, CacheContext context, TagRefresh refreshTags)
        : GuardedL2Cache(level, history, context, refreshTags), IBufferDistributedCache
    {
        private IBufferDistributedCache Level => (IBufferDistributedCache)_level;

        public ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default) =>
            StoredFormat.IsTagKey(key)
                ? Level.TryGetAsync(key, destination, token)
                : ReadAsync(BeginLoad(key), new HeaderCapture(destination), token);

        public ValueTask SetAsync(
            string key,
            ReadOnlySequence<byte> value,
            DistributedCacheEntryOptions options,
            CancellationToken token = default) =>
            WriteAsync(
                key,
                value.IsSingleSegment ? value.FirstSpan : value.ToArray(),
                () => Level.SetAsync(key, value, options, token));

        public bool TryGet(string key, IBufferWriter<byte> destination) => Level.TryGet(key, destination);

        public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
            Level.Set(key, value, options);

        private async ValueTask<bool> ReadAsync(Load load, HeaderCapture destination, CancellationToken token)
        {
            bool isFound = await Level.TryGetAsync(load.Key, destination, token).ConfigureAwait(false);
            if (isFound)
            {
                await OnFoundAsync(load, destination.Head, token).ConfigureAwait(false);
            }

            return isFound;
        }
    }
}
