using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>The seed source for a <see cref="SeedFolder"/>. It refreshes this node's file, and lists the nodes whose
/// files are recent. Thread-safe.</summary>
/// <remarks>A node writes its file before it reads the folder, so if two nodes start together, at least one sees the
/// other. Ages are measured against the node's own file, so clock skew between machines does not matter.</remarks>
internal sealed class SeedFolderEntry(SeedFolder folder, NodeAddress self, TimeSpan interval) : ISeedSource
{
    /// <summary>The number of writes that a node may miss before its file is ignored.</summary>
    private const int MissedWrites = 6;

    /// <summary>A file is deleted when its age exceeds this multiple of the age limit.</summary>
    private const int AgesUntilDeletion = 10;

    private readonly TimeSpan _ageLimit = TimeSpan.FromSeconds(Math.Max(60, MissedWrites * interval.TotalSeconds));
    private readonly Lock _lock = new();
    private bool _isRemoved;

    /// <summary>Creates the entry and writes its file. The node must already be listening.</summary>
    /// <returns>Null if the options name no folder.</returns>
    /// <exception cref="NodeOptionsException">The folder cannot be written or read.</exception>
    public static async Task<SeedFolderEntry?> CreateAsync(
        NodeOptions options, ISharedDisk disk, NodeAddress self, CancellationToken cancellationToken)
    {
        if (string.IsNullOrWhiteSpace(options.SeedsFolder))
        {
            return null;
        }

        if (options.SeedsFolder.Split('/', '\\').Contains("~"))
        {
            throw new NodeOptionsException(PrintableText.From(
                $"SeedsFolder {options.SeedsFolder} cannot be used, because ~ is not expanded. Specify the full "
                + "path."));
        }

        try
        {
            SeedFolder folder = new(disk, options.SeedsFolder, options.ClusterId);
            SeedFolderEntry entry = new(folder, self, options.Membership.RejoinInterval);

            // Use another thread, because a network share may block.
            await Background.Run(() => entry.FindAsync(cancellationToken).AsTask())
                .WaitAsync(options.JoinTimeout, options.TimeProvider, cancellationToken).ConfigureAwait(false);
            return entry;
        }
        catch (Exception exception) when (SeedFolder.IsProblem(exception) || exception is TimeoutException)
        {
            throw new NodeOptionsException(
                PrintableText.From(
                    $"SeedsFolder {options.SeedsFolder} cannot be used. Set it to a folder that all instances can read "
                    + $"and write. The error was: {exception.Message}"),
                exception);
        }
    }

    public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return new(_isRemoved ? [self] : FindFresh(now: folder.Write(self)));
        }
    }

    /// <summary>Deletes this node's file and stops refreshing it. Never throws.</summary>
    public Task RemoveAsync() => Background.Run(() =>
    {
        lock (_lock)
        {
            if (!_isRemoved)
            {
                _isRemoved = true;
                folder.TryDelete(self);
            }
        }

        return Task.CompletedTask;
    });

    private List<NodeAddress> FindFresh(DateTimeOffset now)
    {
        List<NodeAddress> fresh = [self];
        foreach ((NodeAddress node, DateTimeOffset written) in folder.Read().Where(file => file.Node != self))
        {
            if (now - written <= _ageLimit)
            {
                fresh.Add(node);
            }
            else if (now - written > AgesUntilDeletion * _ageLimit)
            {
                folder.TryDelete(node);
            }
        }

        return fresh;
    }
}
