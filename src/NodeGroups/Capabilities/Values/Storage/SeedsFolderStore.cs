using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>The default store of an application with a seeds folder. It writes to a new data folder there, and starts
/// with the values of all folders that stopped nodes have left. Thread-safe.</summary>
/// <remarks>Those folders are replaced with one merged folder that stays free. If this node kept their values for
/// itself, an instance that starts later would miss the groups that this node has not joined.</remarks>
internal sealed class SeedsFolderStore : IValueStore
{
    /// <summary>An application can create a group for each room or job, whose values would otherwise stay for
    /// ever.</summary>
    private const int FormerGroupLimit = 100;

    private readonly Lock _lock = new();
    private readonly NodeOptions _options;
    private readonly ISharedDisk _disk;
    private readonly NodeId _self;
    private readonly ILogger _logger;
    private readonly ValueFolders _folders;

    /// <summary>What <see cref="Read"/> has last returned from other folders. It is stored here with the group's next
    /// append, which shows that the group has admitted it.</summary>
    private readonly Dictionary<GroupName, StoredValues> _unstored = [];

    /// <summary>The groups with values that this node has left, the latest last.</summary>
    private readonly List<GroupName> _formerGroups = [];

    /// <summary>The values of the other folders. Each change replaces the dictionary.</summary>
    private volatile Dictionary<GroupName, StoredValues> _left = [];
    private bool _hasForgotten;
    private IDisposable? _folderLock;
    private FolderStore _own = null!;

    /// <summary>The last of the steps that use <see cref="_folders"/>, which run one at a time. It never
    /// fails.</summary>
    private Task _steps = Task.CompletedTask;
    private Task _refreshing = Task.CompletedTask;
    private HashSet<NodeId> _membersAtRefresh = [];

    private SeedsFolderStore(NodeOptions options, ISharedDisk disk, NodeId self, ILogger logger)
    {
        (_options, _disk, _self, _logger) = (options, disk, self, logger);
        string parent = new SeedFolder(disk, options.SeedsFolder!, options.ClusterId).Folder;
        _folders = new ValueFolders(disk, parent, options.ClusterId, logger);
    }

    public string? Problem => _own.Problem;

    public int Unstored => _own.Unstored;

    /// <summary>Gets whether startup has found values, and has read every folder of the cluster.</summary>
    public bool HasLoadedAllValues { get; private set; }

    /// <summary>Gets or sets the function that returns the members of the cluster.</summary>
    public Func<IEnumerable<NodeId>> FindMembers { get; set; } = static () => [];

    /// <returns>Null if the seeds folder cannot store values, which must not fail the startup.</returns>
    public static async Task<SeedsFolderStore?> TryOpenAsync(
        NodeOptions options, ISharedDisk disk, NodeId self, ILogger logger, CancellationToken cancellationToken)
    {
        SeedsFolderStore store = new(options, disk, self, logger);
        try
        {
            store._folderLock = await disk.RunAsync(() => store._folders.Lock(self))
                .WaitAsync(options.JoinTimeout, options.TimeProvider, cancellationToken).ConfigureAwait(false);
            await disk.RunAsync(() => store.ReadOthers(isSkipped: static _ => true))
                .WaitAsync(cancellationToken).ConfigureAwait(false);
            store.HasLoadedAllValues =
                store._folders.HasReadAll && store._left.Values.Any(static group => group.Entries.Count > 0);
            store._own = await store.OpenAsync(self, logger).ConfigureAwait(false);
            return store;
        }
        catch (Exception exception)
        {
            store._folderLock?.Dispose();
            if (!SeedFolder.IsProblem(exception) && exception is not TimeoutException)
            {
                throw;
            }

            StorageLog.NoDefaultFolder(logger, PrintableText.From((exception.InnerException ?? exception).Message));
            return null;
        }
    }

    /// <summary>Starts to replace the free folders with one.</summary>
    /// <param name="listed">The nodes that the seeds folder lists. They may be running with locks that do not reach
    /// this machine, so their folders stay.</param>
    public void StartCompacting(IEnumerable<NodeId> listed)
    {
        HashSet<NodeId> running = [.. listed, .. FindMembers(), _self];
        Enqueue(async () =>
        {
            using IDisposable? all = await _disk.RunAsync(_folders.TryLockAll).ConfigureAwait(false);
            NodeId[] replaced = all is null ? [] : await _disk.RunAsync(FindReplaced).ConfigureAwait(false);
            bool isMerged = replaced.Count(_folders.HasValues) > 1 && await TryWriteMergedAsync().ConfigureAwait(false);
            foreach (NodeId id in replaced.Where(id => isMerged || !_folders.HasValues(id)))
            {
                await _disk.RunAsync(() => TryDelete(id)).ConfigureAwait(false);
            }
        });

        NodeId[] FindReplaced() => [.. _folders.FindReplaceable().Except(running)];
    }

    /// <remarks>A node that was running at this node's startup may have stopped without handing its values over. It can
    /// also still be closing its folder.</remarks>
    public Task RefreshAsync()
    {
        HashSet<NodeId> members = [.. FindMembers(), _self];
        lock (_lock)
        {
            if (!members.SetEquals(_membersAtRefresh))
            {
                _membersAtRefresh = members;
                _refreshing = Enqueue(() => _disk.RunAsync(() => ReadOthers(members.Contains)));
            }

            return _refreshing;
        }
    }

    public StoredValues Read(GroupName group)
    {
        lock (_lock)
        {
            _formerGroups.Remove(group);
            return _left.TryGetValue(group, out StoredValues? left)
                ? _unstored[group] = _own.Read(group).Merge(left)
                : _own.Read(group);
        }
    }

    public Task<bool> AppendAsync(
        GroupName group, IReadOnlyList<ValueEntry> entries, ulong prunedStamp, ValueLineage? lineage = null)
    {
        lock (_lock)
        {
            IReadOnlyList<ValueEntry> all =
                _unstored.Remove(group, out StoredValues? left) ? [.. left.Entries, .. entries] : entries;
            return _own.AppendAsync(group, all, prunedStamp, lineage);
        }
    }

    public void Discard(GroupName group, ulong upTo = ulong.MaxValue)
    {
        lock (_lock)
        {
            if (_unstored.TryGetValue(group, out StoredValues? left))
            {
                _unstored[group] = left.Discard(upTo);
            }

            _own.Discard(group, upTo);
        }
    }

    /// <remarks>If another folder has the group, the removals in this one must stay.</remarks>
    public void OnLeft(GroupName group)
    {
        lock (_lock)
        {
            if (!_left.ContainsKey(group) && _own.Read(group).Entries.Count > 0)
            {
                _formerGroups.Add(group);
            }

            if (_formerGroups is [GroupName oldest, ..] and { Count: > FormerGroupLimit })
            {
                _formerGroups.RemoveAt(0);
                Forget(oldest);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _own.DisposeAsync().ConfigureAwait(false);
        await Volatile.Read(ref _steps).ConfigureAwait(false);
        _folderLock?.Dispose();
    }

    private void Forget(GroupName group)
    {
        _own.Forget(group);
        if (!_hasForgotten)
        {
            _hasForgotten = true;
            StorageLog.ForgetsGroups(_logger, FormerGroupLimit, group);
        }
    }

    private Task<FolderStore> OpenAsync(NodeId id, ILogger logger) =>
        FolderStore.OpenAsync(_disk.DataDisk, _folders.PathOf(id), _options.ClusterId, _options.TimeProvider, logger);

    private bool ReadOthers(Func<NodeId, bool> isSkipped)
    {
        Dictionary<GroupName, StoredValues> left = new(_left);
        _folders.ReadInto(left, isSkipped);
        _left = left;
        return true;
    }

    private Task Enqueue(Func<Task> step)
    {
        lock (_lock)
        {
            Task previous = _steps;
            return _steps = Background.Run(async () =>
            {
                await previous.ConfigureAwait(false);
                try
                {
                    await step().ConfigureAwait(false);
                }
                catch (Exception exception)
                {
                    StorageLog.NotMerged(
                        _logger, PrintableText.From(_options.SeedsFolder!), PrintableText.From(exception.Message));
                }
            });
        }
    }

    /// <returns>Whether a new free folder has all values that this node has read from other folders.</returns>
    private async Task<bool> TryWriteMergedAsync()
    {
        NodeId id = new(_self.High, ~_self.Low);
        using IDisposable folderLock = await _disk.RunAsync(() => _folders.Lock(id)).ConfigureAwait(false);
        FolderStore merged = await OpenAsync(id, NullLogger.Instance).ConfigureAwait(false);
        bool[] results = await Task.WhenAll(_left.Select(
            group => merged.AppendAsync(group.Key, group.Value.Entries, group.Value.PrunedStamp, group.Value.Lineage)))
            .ConfigureAwait(false);
        await merged.DisposeAsync().ConfigureAwait(false);
        if (results.Contains(false))
        {
            await _disk.RunAsync(() => TryDelete(id)).ConfigureAwait(false);
        }

        return !results.Contains(false);
    }

    private bool TryDelete(NodeId id)
    {
        try
        {
            _folders.Delete(id);
            return true;
        }
        catch (Exception exception) when (SeedFolder.IsProblem(exception))
        {
            // The folder has copies for a manual recovery, or is gone. What stays is merged again.
            return false;
        }
    }
}
