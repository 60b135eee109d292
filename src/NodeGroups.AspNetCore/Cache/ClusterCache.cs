using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Caching;

/// <summary>
/// The <see cref="IDistributedCache"/> of the application. It checks arguments, copies values in and out, and lets
/// callers wait while this instance fetches missing writes.
/// </summary>
internal sealed class ClusterCache(CacheStarter starter, BlockedCallers blocked) : IBufferDistributedCache
{
    public byte[]? Get(string key) => Copy(blocked.Wait(ReadAsync(key, CancellationToken.None)));

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        Copy(await ReadAsync(key, token).ConfigureAwait(false));

    public bool TryGet(string key, IBufferWriter<byte> destination) => blocked.Wait(TryGetAsync(key, destination));

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        if (await ReadAsync(key, token).ConfigureAwait(false) is not { } value)
        {
            return false;
        }

        destination.Write(value);
        return true;
    }

    /// <summary>Never waits, because the session middleware calls this even in requests that do not use the
    /// session.</summary>
    public void Refresh(string key)
    {
        ValueTask<byte[]?> reading = ReadAsync(key, CancellationToken.None);
        if (!reading.IsCompletedSuccessfully)
        {
            _ = FinishAsync(reading.AsTask());
        }

        static async Task FinishAsync(Task late) => await late.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task RefreshAsync(string key, CancellationToken token = default)
    {
        Refresh(key);
        return Task.CompletedTask;
    }

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => blocked.Wait(SetAsync(key, value, options));

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        blocked.Wait(SetAsync(key, value, options).AsTask());

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return SetAsync(key, new ReadOnlySequence<byte>(value), options, token).AsTask();
    }

    public ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        CheckKey(key);
        ArgumentNullException.ThrowIfNull(options);
        return value.Length <= CacheLimits.ValueBytes
            ? new ValueTask(WriteAsync(key, value.ToArray(), options, token))
            : throw new ArgumentException(
                $"The value has {value.Length} bytes, but the cache accepts at most {CacheLimits.ValueBytes}.",
                nameof(value));
    }

    public void Remove(string key) => blocked.Wait(RemoveAsync(key));

    public Task RemoveAsync(string key, CancellationToken token = default)
    {
        CheckKey(key);
        return WriteAsync(key, value: null, options: null, token);
    }

    private static byte[]? Copy(byte[]? value) => value?.AsSpan().ToArray();

    private static void CheckKey(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (key.Length > CacheLimits.KeyLength)
        {
            throw new ArgumentException(
                $"The key has {key.Length} characters, but the cache accepts at most {CacheLimits.KeyLength}.",
                nameof(key));
        }
    }

    private ValueTask<byte[]?> ReadAsync(string key, CancellationToken token)
    {
        CheckKey(key);
        if (StoredFormat.IsTagKey(key))
        {
            // HybridCache cancels this after four seconds, and then ignores all older entries for the life of the process.
            token = CancellationToken.None;
        }

        token.ThrowIfCancellationRequested();
        return starter.Replica is { IsCompletedSuccessfully: true } started
            && started.Result.TryRead(key, PeerRoster.NoTicket, out byte[]? value)
                ? new ValueTask<byte[]?>(value)
                : ReadLaterAsync(key, token);
    }

    private async ValueTask<byte[]?> ReadLaterAsync(string key, CancellationToken token)
    {
        CacheReplica replica = await starter.Replica.WaitAsync(token).ConfigureAwait(false);
        byte[]? value;
        long ticket = PeerRoster.NoTicket;
        while (!replica.TryRead(key, ticket, out value))
        {
            ticket = await CatchUpAsync(replica, token).ConfigureAwait(false);
        }

        return value;
    }

    private async Task WriteAsync(string key, byte[]? value, DistributedCacheEntryOptions? options, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        CacheReplica replica = await starter.Replica.WaitAsync(token).ConfigureAwait(false);
        Task? acked;
        long ticket = PeerRoster.NoTicket;
        while ((acked = replica.TryWrite(key, value, options, ticket)) is null)
        {
            ticket = await CatchUpAsync(replica, token).ConfigureAwait(false);
        }

        await acked.WaitAsync(token).ConfigureAwait(false);
    }

    private Task<long> CatchUpAsync(CacheReplica replica, CancellationToken token)
    {
        starter.Diagnostics.OnWait();
        return replica.CatchUpAsync(CacheLimits.CatchUpTimeout, token);
    }
}
