using System.Text;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Storage;
using NodeGroups.Values;

namespace NodeGroups.Tests.Storage;

/// <summary>Opens stores on a disk in memory, and keeps their log.</summary>
internal sealed class StoreRig(FaultyDisk? disk = null)
{
    private readonly TaskCompletionSource _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public FaultyDisk Disk { get; } = disk ?? new FaultyDisk();

    public FakeTimeProvider Time { get; } = new();

    public FakeLogger Log => field ??= new FakeLogger(line =>
    {
        if (line.Contains("is writable again", StringComparison.Ordinal))
        {
            _recovered.TrySetResult();
        }
    });

    /// <summary>Gets a task that completes when a store logs that it writes again.</summary>
    public Task Recovered => _recovered.Task;

    public StoreLimits Limits { get; init; } = new();

    /// <summary>Gets the ids of the log's events, without the one of every start.</summary>
    public int[] Events =>
        [.. Log.Collector.GetSnapshot().Select(static line => line.Id.Id).Where(static id => id != 1720)];

    /// <summary>Creates an entry of the map <c>m</c>; a mark if it has no value.</summary>
    public static ValueEntry Entry(string key, ulong stamp, string? value = "1", string? later = null) => new(
        new EntryKey("m", key),
        stamp,
        new NodeId(1, 2),
        value is null ? null : Encoding.UTF8.GetBytes(value),
        later is null ? null : Encoding.UTF8.GetBytes(later));

    /// <summary>Returns a line with a right checksum.</summary>
    public static byte[] Line(string json)
    {
        using MemoryStream line = new();
        LineWriter.Write(line, new UnknownLine(json));
        return line.ToArray();
    }

    /// <summary>Creates a disk whose first file has entries of <c>all</c>.</summary>
    public static async Task<FaultyDisk> CreateDiskAsync(params ValueEntry[] entries)
    {
        StoreRig rig = new();
        await using (FolderStore store = await rig.OpenAsync())
        {
            Assert.That(await store.AppendAsync(GroupName.All, entries, 0));
        }

        return rig.Disk.Clone();
    }

    public Task<FolderStore> OpenAsync(string cluster = "default") =>
        FolderStore.OpenAsync(Disk, FaultyDisk.Folder, cluster, Time, Log, Limits);

    /// <summary>Returns what a new process finds in <c>all</c>: <c>key@stamp</c> in the order of the keys.</summary>
    public async Task<string> ReadAsync()
    {
        await using FolderStore store = await OpenAsync();
        return string.Join(' ', store.Read(GroupName.All).Entries
            .Select(static entry => $"{entry.Key.Key}@{entry.Stamp}").Order(StringComparer.Ordinal));
    }
}
