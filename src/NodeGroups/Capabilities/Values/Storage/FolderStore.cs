using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>Persists shared values in a data folder. It writes one batch at a time on the thread pool, and entries that
/// arrive meanwhile form the next batch (group commit). Thread-safe.</summary>
internal sealed class FolderStore : IValueStore
{
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromSeconds(10);
    private static readonly Task<bool> s_stored = Task.FromResult(true);
    private static readonly Task<bool> s_notStored = Task.FromResult(false);

    private readonly Lock _lock = new();
    private readonly FolderState _state;
    private readonly StoreLimits _limits;
    private readonly ILogger _logger;
    private readonly ITimer _retry;
    private readonly LoopGuard _loops;
    private OpenFolder _folder;

    /// <summary>Completes when the next batch, which has not started yet, is written or has failed.</summary>
    private TaskCompletionSource<bool>? _waiting;

    /// <summary>The write loop, which is the only user of the files; null while there is nothing to write.</summary>
    private Task? _writing;
    private volatile Task? _closing;

    /// <summary>The file's size after the last switch (compaction). Another switch is useless until the file has
    /// grown.</summary>
    private long _switchedLength;
    private bool _needsBackup;
    private bool _needsSwitch;
    private bool _hasForgotten;

    /// <summary>Whether another program changed the files, and they have not been rewritten since.</summary>
    private bool _isAllUnwritten;
    private volatile string? _problem;

    private FolderStore(OpenFolder folder, FolderState state, StoreLimits limits, TimeProvider time, ILogger logger)
    {
        (_folder, _state, _limits, _logger) = (folder, state, limits, logger);
        (_needsBackup, _needsSwitch) = (folder.IsDamaged, folder.IsDamaged || folder.Files.IsSwitching);
        _loops = NodeTime.Of(time).Loops;
        _retry = time.CreateTimer(_ => Retry(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public string? Problem => _problem;

    public int Unstored
    {
        get
        {
            lock (_lock)
            {
                return _isAllUnwritten ? _state.Count : _state.UnwrittenCount;
            }
        }
    }

    private bool IsSwitchDue => _needsSwitch || (_hasForgotten && _closing is not null) || _state.HasOutdatedLines
        || _folder.Files.Length > Math.Max(_switchedLength, Math.Max(_limits.SwitchBytes, 2 * _state.Bytes));

    /// <summary>Opens a folder, and repairs damage and interrupted writes. A full disk sets <see cref="Problem"/>, but
    /// does not prevent startup.</summary>
    /// <exception cref="DataFolderException">The node cannot use the folder.</exception>
    public static Task<FolderStore> OpenAsync(
        IDisk disk, string path, string cluster, TimeProvider time, ILogger logger, StoreLimits? limits = null) =>
        Background.Run(async () =>
        {
            limits ??= new StoreLimits();
            FolderState state = new(limits);
            OpenFolder folder = new(disk, path, cluster, state.Load, logger);
            FolderStore store = new(folder, state, limits, time, logger);
            StorageLog.Opened(logger, folder.Name, state.Count);
            await store.RequestBatch().ConfigureAwait(false);
            return store;
        });

    public StoredValues Read(GroupName group)
    {
        lock (_lock)
        {
            return _state.Read(group);
        }
    }

    public Task<bool> AppendAsync(
        GroupName group, IReadOnlyList<ValueEntry> entries, ulong prunedStamp, ValueLineage? lineage = null)
    {
        lock (_lock)
        {
            if (_closing is not null)
            {
                return s_notStored;
            }

            _state.Add(group, entries, prunedStamp, lineage);
            return _problem is not null ? s_notStored : _state.IsWritten ? s_stored : RequestBatch();
        }
    }

    public void Discard(GroupName group, ulong upTo = ulong.MaxValue)
    {
        lock (_lock)
        {
            _needsBackup |= _state.Discard(group, upTo);
            if (_closing is null && _problem is null)
            {
                _ = RequestBatch();
            }
        }
    }

    /// <summary>Drops a whole group without a backup. Its lines leave the files with the next switch.</summary>
    public void Forget(GroupName group)
    {
        lock (_lock)
        {
            _hasForgotten |= _state.Forget(group);
        }
    }

    /// <summary>Writes the remaining entries, even if the disk failed earlier, and releases the folder.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_closing is null)
            {
                _retry.Dispose();
                _closing = Background.Run(CloseAsync);
            }

            return new ValueTask(_closing);
        }
    }

    private async Task CloseAsync()
    {
        // Even an empty batch detects whether the files still exist.
        if (!await RequestBatch().ConfigureAwait(false) && _folder.Files.IsChangedExternally)
        {
            await RequestBatch().ConfigureAwait(false);
        }

        Task writing;
        lock (_lock)
        {
            writing = _writing ?? Task.CompletedTask;
        }

        await writing.ConfigureAwait(false);
        _folder.Dispose();
        if (Unstored is > 0 and int count)
        {
            StorageLog.ClosedBehind(_logger, _folder.Name, count);
        }
    }

    private void Retry()
    {
        lock (_lock)
        {
            if (_closing is null)
            {
                _ = RequestBatch();
            }
        }
    }

    /// <returns>Whether the current state was written.</returns>
    private Task<bool> RequestBatch()
    {
        lock (_lock)
        {
            _waiting ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _writing ??= Background.Run(
                () => _loops.RunAsync("writing to its data folder", WriteAllAsync, CancellationToken.None));
            return _waiting.Task;
        }
    }

    private async Task WriteAllAsync()
    {
        while (TakeWork() is { } work)
        {
            try
            {
                await WriteAsync(work).ConfigureAwait(false);
                OnWritten(work);
            }
            catch (Exception exception)
            {
                // Catch everything: .NET throws an ArgumentException if a file is too large for its file system.
                OnFailed(work, exception.Message);
            }
        }
    }

    private WriteRound? TakeWork()
    {
        lock (_lock)
        {
            if (_waiting is null && (_problem is not null || _closing is not null || !IsSwitchDue))
            {
                _writing = null;
                return null;
            }

            if (_needsBackup)
            {
                _state.OnBackingUp();
            }

            bool isSwitch = IsSwitchDue;
            Batch? batch = _state.Bytes <= _limits.StateBytes ? _state.CreateBatch(isSwitch) : null;

            // If groups are omitted, the callers keep waiting for the next batch, which includes them.
            WriteRound work = new(batch, isSwitch, _needsBackup, batch is { Omitted.Count: > 0 } ? null : _waiting);
            _waiting = work.Waiting is null ? _waiting : null;
            _needsBackup = false;
            return work;
        }
    }

    private async Task WriteAsync(WriteRound work)
    {
        if (work.Batch is not { Lines: { } lines })
        {
            throw new IOException(
                $"The values of all groups need more than {_limits.StateBytes >> 20} MiB. Remove some values.");
        }

        if (_folder.Files.IsChangedExternally)
        {
            // Copy the files that are there now before overwriting them, because they may be someone's only backup.
            _folder = _folder.Reopen();
            work.NeedsCopy = _folder.Files.HasContent;
        }

        if (work.NeedsCopy)
        {
            string copies = await _folder.Aside.CopyAsync().ConfigureAwait(false);
            work.NeedsCopy = false;
            StorageLog.CopiedAside(_logger, PrintableText.From(copies));
        }

        await (work.IsSwitch ? _folder.Files.SwitchAsync(lines) : _folder.Files.AppendAsync(lines, _closing is not null))
            .ConfigureAwait(false);
    }

    private void OnWritten(WriteRound work)
    {
        lock (_lock)
        {
            _state.OnWritten(work.Batch!);
            _needsSwitch = false;
            _isAllUnwritten = false;
            _switchedLength = work.IsSwitch ? _folder.Files.Length : _switchedLength;
            if (_problem is not null)
            {
                _problem = null;
                StorageLog.WritesAgain(_logger, _folder.Name);

                // Entries that arrived during this batch have not requested a batch.
                _ = RequestBatch();
            }

            work.Waiting?.SetResult(true);
        }
    }

    private void OnFailed(WriteRound work, string reason)
    {
        lock (_lock)
        {
            reason = PrintableText.From(reason);
            if (_problem is null)
            {
                StorageLog.CannotWrite(_logger, _folder.Name, reason);
            }

            // After a failed write, the operating system may also have lost earlier data, so everything is rewritten.
            (_problem, _needsSwitch) = (reason, true);
            _needsBackup |= work.NeedsCopy;
            _isAllUnwritten |= _folder.Files.IsChangedExternally;
            if (_closing is null)
            {
                _retry.Change(s_retryInterval, Timeout.InfiniteTimeSpan);
            }

            work.Waiting?.SetResult(false);
            _waiting?.SetResult(false);
            _waiting = null;
        }
    }

    /// <summary>One iteration of the data folder's write loop.</summary>
    /// <param name="Batch">The lines; null if the state is too large.</param>
    /// <param name="IsSwitch">Whether the lines replace the contents of the files.</param>
    /// <param name="NeedsCopy">Whether the files must be backed up first.</param>
    /// <param name="Waiting">Notifies the callers that wait for this iteration.</param>
    private sealed record WriteRound(Batch? Batch, bool IsSwitch, bool NeedsCopy, TaskCompletionSource<bool>? Waiting)
    {
        public bool NeedsCopy { get; set; } = NeedsCopy;
    }
}
