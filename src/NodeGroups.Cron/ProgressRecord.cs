using NodeGroups.Values;

namespace NodeGroups.Cron;

/// <summary>Reads and changes the shared <see cref="CronProgress"/> of one job. Thread-safe.</summary>
/// <param name="job">The job's name.</param>
/// <param name="shared">The progress of all jobs.</param>
/// <param name="initial">The progress if the job is new.</param>
internal sealed class ProgressRecord(string job, ISharedValues<CronProgress> shared, CronProgress initial)
{
    private readonly Lock _lock = new();

    /// <summary>The furthest progress that this instance has seen. The last writer of a shared value wins, and that
    /// can be an instance that was frozen or cut off.</summary>
    private CronProgress _known = initial;
    private bool _hasSaved;

    /// <summary>Gets whether the progress has arrived, or is known not to exist.</summary>
    public bool IsAvailable => shared.IsComplete || shared.TryGetValue(job, out _);

    public CronProgress Read()
    {
        lock (_lock)
        {
            return !shared.TryGetValue(job, out CronProgress? value) || (_hasSaved && _known.IsAheadOf(value))
                ? _known
                : value;
        }
    }

    /// <returns>The changed progress, once its write is acknowledged.</returns>
    public async Task<CronProgress> ChangeAsync(Func<CronProgress, CronProgress> change)
    {
        CronProgress progress;
        Task writing = Task.CompletedTask;
        lock (_lock)
        {
            progress = _known = change(Read());
            _hasSaved = true;
            if (!shared.TryGetValue(job, out CronProgress? value) || value != progress)
            {
                writing = shared.SetAsync(job, progress, CancellationToken.None).AsTask();
            }
        }

        await writing.ConfigureAwait(false);
        return progress;
    }
}
