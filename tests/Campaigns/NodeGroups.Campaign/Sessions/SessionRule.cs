using System.Buffers.Binary;
using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Campaign;

/// <summary>Writes and reads the distributed cache, and holds its rule: a read returns the last confirmed write or a
/// later one. The referee's numbers serve as the time.</summary>
/// <param name="referee">The referee.</param>
/// <param name="largeBytes">The size of the few values that take several pages.</param>
internal sealed class SessionRule(Referee referee, int largeBytes = 600_000)
{
    private readonly List<Write> _writes = [];
    private long _excusedUntil;

    public static string[] Keys { get; } = [.. Enumerable.Range(0, 8).Select(static i => $"session-{i}")];

    /// <summary>Gets or sets the number up to which writes may be lost, as all instances have ended. No older one may return.</summary>
    public long LosableUntil { get; set; }

    /// <summary>Demands nothing of the writes so far, as after a cut.</summary>
    public void Excuse() => _excusedUntil = referee.NextNumber();

    /// <param name="cache">The writer's cache.</param>
    /// <param name="key">The key.</param>
    /// <param name="isCutOff">Tells whether the writer is cut off, so that the others need not have the write.</param>
    public async Task WriteAsync(IDistributedCache cache, string key, Func<bool>? isCutOff = null)
    {
        Write write = new(key, referee.NextNumber(), referee.Random.Next(5) == 0, referee.Cluster.Elapsed);
        _writes.Add(write);
        byte[] value = new byte[referee.Random.Next(100) == 0 ? largeBytes : 100];
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(^sizeof(long)), write.Start);
        await (write.IsRemoval ? cache.RemoveAsync(key) : cache.SetAsync(key, value));
        write.End = referee.NextNumber();
        write.IsOwed = isCutOff?.Invoke() != true;
    }

    public Task<long?[]> ReadAllAsync(string reader, IDistributedCache cache, Func<bool>? isCutOff = null) =>
        Task.WhenAll(Keys.Select(key => ReadAsync(reader, cache, key, isCutOff)));

    /// <returns>The number of the write that was read; null for no entry.</returns>
    public async Task<long?> ReadAsync(string reader, IDistributedCache cache, string key, Func<bool>? isCutOff = null)
    {
        Write? owed = _writes.FindLast(write => write.Key == key && write.IsOwed);
        long? found = await cache.GetAsync(key) is { } value
            ? BinaryPrimitives.ReadInt64LittleEndian(value.AsSpan(^sizeof(long)))
            : null;
        bool isLost = found is null && owed?.Start <= LosableUntil;
        if (owed?.Start > _excusedUntil && !isLost && isCutOff?.Invoke() != true && _writes.FindLast(Explains) is null)
        {
            referee.Report($"{reader} has read {found ?? 0} for {key}, although the write {owed.Start} of {owed.Time} had returned.");
        }

        return found;

        bool Explains(Write write) =>
            write.Key == key && !Precedes(write) && found == (write.IsRemoval ? null : write.Start);

        // Across a cut, only the dates order two writes, and either wins if those are equal.
        bool Precedes(Write write) => write.End < owed.Start && (write.IsOwed || write.Time < owed.Time);
    }

    private sealed record Write(string Key, long Start, bool IsRemoval, TimeSpan Time)
    {
        public long? End { get; set; }

        public bool IsOwed { get; set; }
    }
}
