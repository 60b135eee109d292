using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.Cron;

/// <summary>Runs the occurrences of a cron job while this instance owns the job, and records its progress.</summary>
internal sealed class CronRunner
{
    /// <summary>The date can be changed, so no wait for an occurrence is longer than this.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_shortestWait = TimeSpan.FromMilliseconds(1);

    private readonly CronJob _job;
    private readonly INode _node;
    private readonly ISharedValues<CronProgress> _shared;
    private readonly IServiceProvider _services;
    private readonly CancellationToken _stopping;
    private readonly TimeProvider _time;
    private readonly CronDiagnostics _diagnostics;

    /// <summary>The furthest progress that this instance has seen. The last writer of a shared value wins, and that
    /// can be an instance that was frozen or cut off.</summary>
    private CronProgress _known;
    private bool _hasSaved;

    public CronRunner(
        CronJob job, INode node, ISharedValues<CronProgress> shared, IServiceProvider services, CancellationToken stopping)
    {
        (_job, _node, _shared, _services, _stopping) = (job, node, shared, services, stopping);
        _time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        _diagnostics = new CronDiagnostics(job.Name, node, services);

        // A new job starts with its first instance, although that becomes the owner only seconds later.
        _known = new CronProgress(job.Schedule.Text, job.Schedule.FindNext(_time.GetUtcNow()));
    }

    /// <summary>Runs until this instance loses the job.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using FreezeDetector freezes = new(_node, _time);
        DateTimeOffset? announced = null;
        while (true)
        {
            await freezes.WaitForUpdatesAsync(stop).ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
            if (!_shared.IsComplete && !_shared.TryGetValue(_job.Name, out _))
            {
                await Task.Delay(s_longestWait, _time, stop).ConfigureAwait(false);
                continue;
            }

            DateTimeOffset now = _time.GetUtcNow();
            CronProgress progress = ReadProgress().ApplySchedule(_job.Schedule, now);
            if (progress.Running is null && progress.Next <= now)
            {
                progress = progress.StartRun(_job.Schedule, now);
            }

            await SaveAsync(progress).ConfigureAwait(false);
            if (progress.Running is { } due)
            {
                await RunOnceAsync(due, freezes, stop).ConfigureAwait(false);
                continue;
            }

            if (progress.Next is { } next && next != announced)
            {
                announced = next;
                _diagnostics.OnWaiting(next);
            }

            await Task.Delay(FindWait(progress), _time, stop).ConfigureAwait(false);
        }
    }

    private CronProgress ReadProgress()
    {
        if (!_shared.TryGetValue(_job.Name, out CronProgress? shared))
        {
            return _known;
        }

        return _hasSaved && _known.IsAheadOf(shared) ? _known : shared;
    }

    private async Task SaveAsync(CronProgress progress)
    {
        (_known, _hasSaved) = (progress, true);
        if (!_shared.TryGetValue(_job.Name, out CronProgress? shared) || shared != progress)
        {
            await _shared.SetAsync(_job.Name, progress, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private TimeSpan FindWait(CronProgress progress)
    {
        TimeSpan left = progress.Next - _time.GetUtcNow() ?? s_longestWait;
        return new TimeSpan(Math.Clamp(left.Ticks, s_shortestWait.Ticks, s_longestWait.Ticks));
    }

    private async Task RunOnceAsync(DateTimeOffset due, FreezeDetector freezes, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        _diagnostics.OnStarting(due);
        Exception? failure = await TryJobAsync(due, stop).ConfigureAwait(false);

        // A job can react to its token by returning early, so even a normal return may have left work undone.
        if (stop.IsCancellationRequested || _stopping.IsCancellationRequested)
        {
            _diagnostics.OnInterrupted(due, failure);
            await new TaskCompletionSource().Task.WaitAsync(stop).ConfigureAwait(false);
        }

        _diagnostics.OnEnded(due, failure);
        await freezes.WaitForUpdatesAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ReadProgress() is var progress && progress.Running == due)
        {
            await SaveAsync(progress with { Running = null }).ConfigureAwait(false);
        }
    }

    /// <returns>The exception of the job or its scope; null if there is none.</returns>
    private async Task<Exception?> TryJobAsync(DateTimeOffset due, CancellationToken stop)
    {
        try
        {
            AsyncServiceScope scope = _services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                await _job.RunAsync(scope.ServiceProvider, due, stop).ConfigureAwait(false);
            }

            return null;
        }
        catch (Exception exception)
        {
            return exception;
        }
    }
}
