using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>The lock files of the instances that save the distributed cache to disk: a folder lock that serializes
/// startups and shutdowns, and one file that each instance holds while it runs.</summary>
internal sealed class InstanceFiles(NodeContext node, DiskTimeouts disk, string folder, RestartDiagnostics diagnostics)
{
    private const string Ending = ".instance";

    private readonly TimeProvider _clock = node.Runtime.Platform.Clock;
    private readonly string _folderLockPath = Path.Combine(folder, "turn");
    private IDisposable? _ownLock;

    /// <summary>Gets the path of this instance's file.</summary>
    public string Own => PathOf(node.Id);

    public bool HasOwn => _ownLock is not null;

    public static bool IsOfInstance(string path) => path.EndsWith(Ending, StringComparison.Ordinal);

    public string PathOf(NodeId instance) => Path.Combine(folder, $"{instance.High:x16}{instance.Low:x16}{Ending}");

    /// <summary>Acquires the folder lock.</summary>
    /// <param name="limit">The longest wait.</param>
    /// <param name="beforeAttempt">Can end the wait by an exception.</param>
    /// <param name="isNeeded">Returns whether to keep waiting for a busy lock, given the time so far; null to wait in
    /// any case.</param>
    /// <returns>The lock; null if it is busy and not needed.</returns>
    /// <exception cref="TimeoutException">Another instance keeps the lock, or the disk does not respond.</exception>
    public async Task<IDisposable?> LockFolderAsync(
        TimeSpan limit, Action? beforeAttempt = null, Func<TimeSpan, Task<bool>>? isNeeded = null)
    {
        long since = _clock.GetTimestamp();
        bool hasLogged = false;
        while (_clock.GetElapsedTime(since) < limit)
        {
            beforeAttempt?.Invoke();
            if (await disk.UseAsync(_folderLockPath, files => files.TryLock(_folderLockPath)).ConfigureAwait(false)
                is { } held)
            {
                return new FolderLock(disk, held);
            }

            if (isNeeded is not null && !await isNeeded(_clock.GetElapsedTime(since)).ConfigureAwait(false))
            {
                return null;
            }

            if (!hasLogged && _clock.GetElapsedTime(since) >= DiskTimeouts.LogDelay)
            {
                hasLogged = true;
                diagnostics.OnWait(
                    $"another instance, which has locked {_folderLockPath} while it starts or shuts down",
                    (int)limit.TotalSeconds);
            }

            await Task.Delay(CacheLimits.TickInterval / 10, _clock).ConfigureAwait(false);
        }

        throw new TimeoutException($"Another instance has kept {_folderLockPath} locked for {(int)limit.TotalSeconds} s, and may be frozen.");
    }

    /// <summary>Checks that file locks work, by taking the folder lock again while the caller holds it.</summary>
    /// <exception cref="IOException">The folder ignores locks.</exception>
    public Task CheckLocksAsync() => disk.ChangeAsync(_folderLockPath, files =>
    {
        using IDisposable? second = files.TryLock(_folderLockPath);
        if (second is not null)
        {
            throw new IOException(
                $"File locks have no effect in {folder}. This happens on an SMB share on Linux, for example.");
        }
    });

    /// <summary>Returns the paths of all files in the folder.</summary>
    public Task<string[]> ListAsync() =>
        disk.UseAsync(folder, files => files.ListFiles(folder, ending: "").Select(file => Path.Combine(folder, file.Name)).ToArray());

    public async Task CreateOwnAsync()
    {
        IDisposable held = await disk.UseAsync(Own, files => files.TryLock(Own)).ConfigureAwait(false)
            ?? throw new IOException($"{Own} is locked.");
        _ownLock = held;
        node.Runtime.Stopped.Register(() => disk.Release(held));
        await disk.ChangeAsync(folder, files => files.Flush(folder)).ConfigureAwait(false);
    }

    public Task DeleteOwnAsync() => disk.ChangeAsync(Own, files =>
    {
        _ownLock?.Dispose();
        files.Delete(Own);
    });

    /// <summary>Deletes the given files unless they are locked. The caller holds the folder lock.</summary>
    /// <returns>The deleted files.</returns>
    public Task<List<string>> DeleteUnlockedAsync(IEnumerable<string> paths) => disk.UseAsync(folder, files =>
    {
        List<string> deleted = [];
        foreach (string path in paths)
        {
            if (files.TryLock(path) is { } unheld)
            {
                unheld.Dispose();
                files.Delete(path);
                deleted.Add(path);
            }
        }

        return deleted;
    });

    /// <summary>The acquired lock of the cache's folder. Disposing releases it.</summary>
    private sealed class FolderLock(DiskTimeouts disk, IDisposable held) : IDisposable
    {
        public void Dispose() => disk.Release(held);
    }
}
