using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>Identifies the contents of a data folder in the seeds folder, whose files are only appended to or
/// emptied.</summary>
/// <param name="First">The length of its first file; null if that is missing.</param>
/// <param name="Second">Likewise for the second file.</param>
internal sealed record FolderVersion(long? First, long? Second);

/// <summary>The data folders that the nodes of one cluster keep in their seeds folder. Each is named
/// <c>values-ID</c>, and is <em>free</em> unless the file <c>values-ID.lock</c> is locked. Methods block, and throw the
/// usual file exceptions. Not thread-safe.</summary>
/// <remarks>Reading takes no lock, so instances that start together all get every value. That is safe because a folder
/// is deleted only after another free folder has all its entries.</remarks>
internal sealed class ValueFolders(ISharedDisk disk, string parent, string cluster, ILogger logger)
{
    private const string Prefix = "values-";

    /// <summary>A node whose lock does not reach this machine can keep changing its folder.</summary>
    private const int PassLimit = 5;

    /// <summary>The last version that was read of each folder.</summary>
    private readonly Dictionary<NodeId, FolderVersion> _read = [];
    private readonly HashSet<NodeId> _withValues = [];
    private readonly HashSet<NodeId> _notUnderstood = [];
    private bool _hasSkipped;

    /// <summary>Gets whether no folder has been skipped for its lock, or was unreadable.</summary>
    public bool HasReadAll => !_hasSkipped && _notUnderstood.Count == 0;

    public string PathOf(NodeId id) => Path.Combine(parent, Prefix + id);

    /// <summary>Locks a folder before it is created, so that no other node ever finds it free.</summary>
    /// <exception cref="IOException">The file system ignores locks.</exception>
    public IDisposable Lock(NodeId id)
    {
        // This creates the file and the cluster's folder with the usual permissions, for the instances of other users.
        disk.Touch(LockOf(id), "\n"u8.ToArray());
        IDisposable? first = disk.TryLock(LockOf(id));
        using IDisposable? second = disk.TryLock(LockOf(id));
        if (first is null || second is not null)
        {
            first?.Dispose();
            disk.Delete(LockOf(id));
            throw new IOException("File locks do not work in that folder.");
        }

        return first;
    }

    /// <summary>Returns the lock for replacing free folders; null if another node has it.</summary>
    public IDisposable? TryLockAll()
    {
        string path = Path.Combine(parent, "values.lock");
        try
        {
            disk.Touch(path, "\n"u8.ToArray());
        }
        catch (Exception exception) when (SeedFolder.IsProblem(exception))
        {
            // The file cannot be opened while it is locked.
            return null;
        }

        return disk.TryLock(path);
    }

    /// <summary>Reads each folder that has changed since the last call, and merges its groups into a result.</summary>
    /// <param name="groups">The result.</param>
    /// <param name="isSkipped">Returns whether to skip a folder that is not free.</param>
    public void ReadInto(Dictionary<GroupName, StoredValues> groups, Func<NodeId, bool> isSkipped)
    {
        // A folder that vanishes during a pass is in another folder, which the next pass finds.
        bool hasChanged = true;
        for (int pass = 0; hasChanged && pass < PassLimit; pass++)
        {
            hasChanged = false;
            foreach (string name in disk.ListDataFolders(parent))
            {
                hasChanged |= name.StartsWith(Prefix, StringComparison.Ordinal)
                    && NodeId.TryParse(name[Prefix.Length..], null, out NodeId id)
                    && TryRead(id, groups, isSkipped);
            }
        }
    }

    /// <summary>Returns the free folders that are unchanged since they were read whole.</summary>
    public NodeId[] FindReplaceable() =>
    [
        .. _read.Keys.Where(
            id => !_notUnderstood.Contains(id) && !disk.IsLocked(LockOf(id)) && _read[id] == FindVersion(id)),
    ];

    public bool HasValues(NodeId id) => _withValues.Contains(id);

    public void Delete(NodeId id)
    {
        string[] files =
            [.. disk.DataDisk.ListFiles(PathOf(id)).Intersect([.. OpenFolder.FileNames, OpenFolder.LockName])];
        Array.ForEach(files, file => disk.DataDisk.Delete(Path.Combine(PathOf(id), file)));
        disk.Delete(LockOf(id));
        disk.DeleteDataFolder(PathOf(id));
    }

    private string LockOf(NodeId id) => PathOf(id) + ".lock";

    private FolderVersion FindVersion(NodeId id)
    {
        using IDiskFile? first = disk.OpenDataFile(Path.Combine(PathOf(id), OpenFolder.FileNames[0]));
        using IDiskFile? second = disk.OpenDataFile(Path.Combine(PathOf(id), OpenFolder.FileNames[1]));
        return new FolderVersion(first?.Length, second?.Length);
    }

    /// <returns>Whether the folder had changed.</returns>
    private bool TryRead(NodeId id, Dictionary<GroupName, StoredValues> groups, Func<NodeId, bool> isSkipped)
    {
        try
        {
            if (isSkipped(id) && disk.IsLocked(LockOf(id)))
            {
                _hasSkipped = true;
                return false;
            }

            FolderVersion version = FindVersion(id);
            if (version == _read.GetValueOrDefault(id))
            {
                return false;
            }

            _read[id] = version;
            Read(id, groups);
            return true;
        }
        catch (Exception exception) when (SeedFolder.IsProblem(exception))
        {
            // It can belong to another user, or have been deleted from another machine while it was open.
            return OnNotUnderstood(id, exception.Message);
        }
    }

    private void Read(NodeId id, Dictionary<GroupName, StoredValues> groups)
    {
        FolderState state = new(new StoreLimits());
        bool isForeign = false;
        foreach (string name in OpenFolder.FileNames)
        {
            using IDiskFile? file = disk.OpenDataFile(Path.Combine(PathOf(id), name));
            if (file is not null && FileScan.Run(file, Take) is { DamagedLines: > 0 } scan)
            {
                OnNotUnderstood(id, $"{name} has damaged lines, starting at line {scan.FirstDamagedLine}.");
            }
        }

        if (isForeign || state.HasUnknownLines)
        {
            OnNotUnderstood(id, "A later version of NodeGroups has written it, or a node of another cluster.");
        }

        foreach (GroupName group in isForeign ? [] : state.Groups)
        {
            StoredValues values = state.Read(group);
            groups[group] = groups.TryGetValue(group, out StoredValues? known) ? known.Merge(values) : values;
            _withValues.Add(id);
        }

        void Take(StoredLine line)
        {
            isForeign |= line is HeaderLine header && header.Cluster != cluster;
            state.Load(line);
        }
    }

    /// <returns>Whether this is the folder's first problem.</returns>
    private bool OnNotUnderstood(NodeId id, string reason)
    {
        bool isFirst = _notUnderstood.Add(id);
        if (isFirst)
        {
            StorageLog.NotMerged(logger, PrintableText.From(PathOf(id)), PrintableText.From(reason));
        }

        return isFirst;
    }
}
