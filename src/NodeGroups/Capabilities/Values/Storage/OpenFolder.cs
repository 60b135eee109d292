using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>A data folder that this node has locked, checked and read. Disposing releases it.</summary>
internal sealed class OpenFolder : IDisposable
{
    public const string LockName = "lock";

    public static readonly string[] FileNames = ["values-a", "values-b"];

    private static readonly string[] s_compressed = [".gz", ".zip", ".bz2", ".xz", ".zst"];

    private readonly IDisk _disk;
    private readonly string _path;
    private readonly string _cluster;
    private readonly ILogger _logger;
    private readonly Stack<IDisposable> _handles = [];
    private HeaderLine? _header;

    /// <summary>Opens a folder, and creates what is missing. It writes no line.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="path">The folder's path.</param>
    /// <param name="cluster">The id of the node's cluster.</param>
    /// <param name="take">Receives the lines of both files, except headers and damaged lines.</param>
    /// <param name="logger">The log.</param>
    /// <exception cref="DataFolderException">The node cannot use the folder.</exception>
    public OpenFolder(IDisk disk, string path, string cluster, Action<StoredLine> take, ILogger logger)
    {
        (_disk, _path, _cluster, _logger) = (disk, path, cluster, logger);
        try
        {
            _path = Path.GetFullPath(path);
            Lock();
            (string Name, IDiskFile File, FileScan Scan)[] files = ReadFiles(cluster, take);
            HeaderLine header = _header ?? HeaderLine.Of(cluster);
            Files = new FilePair(new(files[0].File, files[0].Scan, header), new(files[1].File, files[1].Scan, header));
            Aside = new QuarantineFolder(
                disk, Path.Combine(_path, "aside"), [.. files.Select(static one => (one.Name, one.File))]);
            IsDamaged = files.Any(static one => one.Scan.DamagedLines > 0);
        }
        catch (Exception exception)
        {
            Dispose();
            if (exception is (IOException and not DataFolderException) or UnauthorizedAccessException
                or ArgumentException or NotSupportedException)
            {
                throw Refuse(
                    "cannot be opened. Set DataFolder to a folder on a local disk in which this process's user can "
                    + $"read and write: {exception.Message}",
                    exception);
            }

            throw;
        }
    }

    /// <summary>Gets the folder's path for display.</summary>
    public string Name => PrintableText.From(_path);

    public FilePair Files { get; }

    public QuarantineFolder Aside { get; }

    /// <summary>Gets whether a file had a damaged line.</summary>
    public bool IsDamaged { get; }

    /// <summary>Releases this folder, and opens whatever folder is now at its path, without loading the
    /// entries.</summary>
    /// <exception cref="DataFolderException">The node cannot use that folder.</exception>
    public OpenFolder Reopen()
    {
        Dispose();
        return new OpenFolder(_disk, _path, _cluster, static _ => { }, _logger);
    }

    /// <summary>Closes the files, and then releases the lock.</summary>
    public void Dispose()
    {
        while (_handles.TryPop(out IDisposable? handle))
        {
            handle.Dispose();
        }
    }

    private void Lock()
    {
        _disk.CreateFolder(_path);
        string path = Path.Combine(_path, LockName);
        _handles.Push(_disk.TryLock(path) ?? throw Refuse(
            "is in use by another node. Stop that node, or give each node its own folder.", isInUse: true));

        // .NET silently ignores locks that the file system does not support, so test whether the lock works.
        using IDisposable? second = _disk.TryLock(path);
        if (second is not null)
        {
            StorageLog.NotLocked(_logger, Name);
        }
    }

    private (string Name, IDiskFile File, FileScan Scan)[] ReadFiles(string cluster, Action<StoredLine> take)
    {
        // A missing file is created only after the other file has shown that this node may use the folder.
        IReadOnlyList<string> present = _disk.ListFiles(_path);
        List<(string Name, IDiskFile File, FileScan Scan)> files = [];
        files.AddRange(FileNames.Intersect(present).Select(Open));
        if (FindUnreadable(files, present) is { } unreadable)
        {
            throw Refuse($"has no readable header in {unreadable}. Restore both files exactly as a node wrote them "
                + "(uncompressed, in UTF-8, with LF line endings). Or use an empty folder, and the node will fetch "
                + "the values from the other members.");
        }

        files.AddRange(FileNames.Except(present).Select(Open));
        foreach ((int i, (string name, IDiskFile file, FileScan scan)) in files.Index())
        {
            // A switch leaves a file without a header for a moment, but then the other has the entries.
            FileScan other = files[1 - i].Scan;
            bool isLost = file.Length == 0 && other.Length > 0 && (!present.Contains(name) || !other.HasContent);
            Report(Path.Combine(Name, name), scan, isLost);
        }

        return [.. files];

        (string, IDiskFile, FileScan) Open(string name)
        {
            IDiskFile file = _disk.Open(Path.Combine(_path, name));
            _handles.Push(file);
            return (name, file, FileScan.Run(file, Take));
        }

        void Take(StoredLine line)
        {
            if (line is HeaderLine header)
            {
                Check(header, cluster);
            }
            else
            {
                take(line);
            }
        }
    }

    /// <summary>Finds a file that was restored in an unreadable form, such as compressed. If that counted as ordinary
    /// damage, the node would become ready without its values.</summary>
    private string? FindUnreadable(
        List<(string Name, IDiskFile File, FileScan Scan)> files, IReadOnlyList<string> present) =>
        files.Find(file => file.Scan.IsConverted || (_header is null && file.Scan.HasContent)).Name
        ?? FileNames.Except(present).SelectMany(static name => s_compressed.Select(ending => name + ending))
            .FirstOrDefault(present.Contains);

    private void Check(HeaderLine header, string cluster)
    {
        if (header.Cluster is null)
        {
            throw Refuse("has a newer format than this version of NodeGroups can read. Run the version that wrote "
                + "the folder. Or use an empty folder, and the node will fetch the values from the other members.");
        }

        if (header.Cluster != cluster)
        {
            throw Refuse($"belongs to the cluster '{header.Cluster}', but this node's ClusterId is '{cluster}'. "
                + "Change ClusterId, or use another folder.");
        }

        // If the headers differ, the longer one has the fields of a later version.
        _header = header.Json.Length > (_header?.Json.Length ?? 0) ? header : _header;
    }

    private void Report(string file, FileScan scan, bool isLost)
    {
        if (isLost)
        {
            StorageLog.FileMissing(_logger, file);
        }

        if (scan.DamagedLines > 0)
        {
            StorageLog.Damaged(_logger, file, scan.DamagedLines, scan.FirstDamagedLine);
        }

        if (scan.TornBytes > 0)
        {
            StorageLog.CutOff(_logger, file, scan.TornBytes);
        }
    }

    private DataFolderException Refuse(string problem, Exception? cause = null, bool isInUse = false) =>
        new(PrintableText.From($"The data folder {_path} {problem}"), cause) { IsInUse = isInUse };
}
