using System.Security.Cryptography;
using System.Text;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Manages the files in which the last instance saves the distributed cache: the entries, and an empty
/// <em>seal</em> file without which they are invalid.</summary>
/// <remarks>
/// Saved entries are stale once another instance has run, so every startup deletes both files. An instance can also
/// start while the entries are still being written. The seal is therefore written first, before the cache closes, so
/// that this startup deletes it. Versions up to 0.1.2338 do not know the files, but delete them too, because both look
/// like outdated files of the seeds folder.
/// </remarks>
internal sealed class SavedFiles
{
    private static readonly DateTimeOffset s_longAgo = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly NodeContext _node;
    private readonly RestartDiagnostics _diagnostics;
    private readonly string _seedsFolder;
    private readonly string _seal;
    private string[] _found = [];

    public SavedFiles(NodeContext node, string sharedFolder, string cache, RestartDiagnostics diagnostics)
    {
        SeedFolder seeds = new(node.Runtime.Platform.SharedDisk, sharedFolder, node.Options.ClusterId);
        string label = $"cache-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(cache)), 0, 8)}";
        _node = node;
        _diagnostics = diagnostics;
        _seedsFolder = seeds.Folder;
        _seal = seeds.PathOfDecoy($"{label}-seal");
        Entries = seeds.PathOfDecoy(label);
        Folder = Path.Combine(seeds.Folder, label);
        Disk = new DiskTimeouts(node.Runtime.Platform, diagnostics);
    }

    public DiskTimeouts Disk { get; }

    /// <summary>Gets the folder of the other files, which only instances with <c>KeepOnDiskFor</c> use.</summary>
    public string Folder { get; }

    /// <summary>Gets the path of the saved entries.</summary>
    public string Entries { get; }

    /// <summary>Gets the path at which a file is written before it gets its name.</summary>
    public string Unfinished => Path.Combine(Folder, "unfinished");

    /// <summary>Gets the path of an empty file that tells the next startup that entries were saved, even if they are
    /// gone.</summary>
    public string SavedMarker => Path.Combine(Folder, "saved");

    /// <summary>Returns whether there are entries with a seal.</summary>
    public async Task<bool> AreSealedAsync() => (await ListAsync().ConfigureAwait(false)).Length == 2;

    /// <summary>Writes the seal. Call this before the cache closes, so that an instance that finds it closed also finds
    /// the seal.</summary>
    public Task SealAsync() => Disk.ChangeAsync(_seal, disk =>
    {
        disk.Write(SavedMarker, [], offset: 0);
        disk.Write(Unfinished, [], offset: 0);
        disk.Move(Unfinished, _seal, s_longAgo);
    });

    /// <summary>Makes the unfinished file the saved entries.</summary>
    public Task FinishAsync() => Disk.ChangeAsync(Entries, disk =>
    {
        disk.Move(Unfinished, Entries, s_longAgo);
        disk.Flush(_seedsFolder);
    });

    /// <summary>Deletes the seal and the entries, which this instance's writes would outdate. If the folder cannot be read, this
    /// continues in the background.</summary>
    /// <returns>Whether both were there.</returns>
    /// <exception cref="IOException">One was found, and cannot be deleted.</exception>
    public async Task<bool> DiscardAsync()
    {
        try
        {
            return await ListAndDeleteAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (DiskTimeouts.IsProblem(exception) && _found.Length > 0)
        {
            throw new IOException(
                $"The distributed cache cannot delete {string.Join(" and ", _found)}, "
                    + "so removed entries could be loaded again. Delete the files yourself, and run all instances as "
                    + $"the same user. {exception.Message}",
                exception);
        }
        catch (Exception exception) when (DiskTimeouts.IsProblem(exception))
        {
            _diagnostics.OnNotSearched(_seedsFolder, exception.Message);
            _node.Loops.Start("deleting the saved entries of the distributed cache", DiscardLaterAsync, _node.Runtime.Stopped);
            return false;
        }
    }

    private async Task<string[]> ListAsync() => _found = await Disk.UseAsync(_seedsFolder, disk => new[] { _seal, Entries }
        .Intersect(disk.ListFiles(_seedsFolder, SeedFolder.DecoyEnding).Select(file => Path.Combine(_seedsFolder, file.Name)))
        .ToArray()).ConfigureAwait(false);

    private async Task<bool> ListAndDeleteAsync()
    {
        bool wereSealed = await AreSealedAsync().ConfigureAwait(false);
        if (_found is [_, ..] found)
        {
            await Disk.ChangeAsync(found[0], disk =>
            {
                Array.ForEach(found, disk.Delete);
                disk.Flush(_seedsFolder);
            }).ConfigureAwait(false);
            _found = [];
        }

        return wereSealed;
    }

    private async Task DiscardLaterAsync()
    {
        while (true)
        {
            await Task.Delay(DiskTimeouts.LogDelay, _node.Runtime.Platform.Clock, _node.Runtime.Stopped).ConfigureAwait(false);
            try
            {
                if (await ListAndDeleteAsync().ConfigureAwait(false))
                {
                    _diagnostics.OnNotLoaded($"{_seedsFolder} could not be read at startup.");
                }

                return;
            }
            catch (Exception exception) when (DiskTimeouts.IsProblem(exception))
            {
                // The first failure is in the log.
            }
        }
    }
}
