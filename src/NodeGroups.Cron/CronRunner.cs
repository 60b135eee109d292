using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.Cron;

/// <summary>Runs the occurrences of a cron job while this instance owns the job, and records its progress.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and a run can outlive the service.")]
internal sealed class CronRunner
{
    private const int CrashLimit = 3;

    /// <summary>The date can be changed, so no wait for an occurrence is longer than this.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMilliseconds(900);
    private static readonly TimeSpan s_shortestWait = TimeSpan.FromMilliseconds(1);

    /// <summary>Lets crashed instances restart before a run that may have killed them reaches the next one.</summary>
    private static readonly TimeSpan s_crashPause = TimeSpan.FromMinutes(1);

    /// <summary>Held from the choice of a run until its result is recorded.</summary>
    private readonly SemaphoreSlim _running = new(1);
    private readonly CronJob _job;
    private readonly INode _node;
    private readonly string _self;
    private readonly ProgressRecord _progress;
    private readonly ISharedValues<string> _requests;
    private readonly IServiceProvider _services;
    private readonly CancellationToken _stopping;
    private readonly TimeProvider _time;
    private readonly CronDiagnostics _diagnostics;
    private long? _pausedSince;

    /// <summary>The last request that has started a run, or that arrived while none could start.</summary>
    private string? _seenRequest;

    public CronRunner(
        CronJob job,
        INode node,
        ISharedValues<CronProgress> progress,
        ISharedValues<string> requests,
        IServiceProvider services,
        CancellationToken stopping)
    {
        (_job, _node, _requests, _services, _stopping) = (job, node, requests, services, stopping);
        _self = node.Id.ToString();
        _time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        _diagnostics = new CronDiagnostics(job.Name, node, services);

        // A new job starts with its first instance, although that becomes the owner only seconds later.
        _progress = new ProgressRecord(job.Name, progress, CronProgress.Create(job.Schedule, _time.GetUtcNow()));
    }

    /// <summary>Gets the map in which <c>nodegroups cron run</c> sets an ID under a job's name, for as long as it
    /// waits.
    /// A request thus needs the permission to change a shared value.</summary>
    public static ValueMap<string> Requests { get; } = ValueMap.Create("cron-requests", CronJson.Default.String);

    private string? Request => _requests.TryGetValue(_job.Name, out string? id) ? id : null;

    /// <summary>Runs until this instance loses the job.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using FreezeDetector freezes = new(_node, _time);
        (_pausedSince, _seenRequest) = (null, Request);
        while (true)
        {
            await freezes.WaitForUpdatesAsync(stop).ConfigureAwait(false);
            await _running.WaitAsync(stop).ConfigureAwait(false);
            TimeSpan wait;
            try
            {
                stop.ThrowIfCancellationRequested();
                wait = _progress.IsAvailable && !_stopping.IsCancellationRequested
                    ? await AdvanceAsync(freezes, stop).ConfigureAwait(false)
                    : s_longestWait;
            }
            finally
            {
                _running.Release();
            }

            await Task.Delay(wait, _time, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Records that this instance is shutting down and not crashing, and waits until no run is in progress
    /// here.</summary>
    public async Task FinishAsync(CancellationToken deadline)
    {
        if (_progress.Read().Runner == _self)
        {
            await _progress.ChangeAsync(
                progress => progress.Runner == _self ? progress with { Runner = null } : progress)
                .ConfigureAwait(false);
        }

        await _running.WaitAsync(deadline).ConfigureAwait(false);
        _running.Release();
    }

    /// <summary>Does one run if that is due.</summary>
    /// <returns>The time until the next check.</returns>
    private async Task<TimeSpan> AdvanceAsync(FreezeDetector freezes, CancellationToken stop)
    {
        CronProgress progress = await _progress.ChangeAsync(ChooseRun).ConfigureAwait(false);
        if (progress.Running is not { } due)
        {
            _diagnostics.OnWaiting(progress.Next);
            TimeSpan left = progress.Next - _time.GetUtcNow() ?? s_longestWait;
            return new TimeSpan(Math.Clamp(left.Ticks, s_shortestWait.Ticks, s_longestWait.Ticks));
        }

        if (progress.Runner == _self)
        {
            await RunOnceAsync(due, freezes, stop).ConfigureAwait(false);
            (_pausedSince, _seenRequest) = (null, Request);
            return TimeSpan.Zero;
        }

        if (progress.CountCrashes() >= CrashLimit)
        {
            _diagnostics.OnAbandoned(due, CrashLimit);
            await EndRunAsync(due, CronResult.Crash).ConfigureAwait(false);
            return TimeSpan.Zero;
        }

        if (_pausedSince is null && progress.Crashed is not null)
        {
            _pausedSince = _time.GetTimestamp();
            _diagnostics.OnPausing(due, progress.CountCrashes());
        }

        return s_longestWait;
    }

    /// <summary>Returns the progress with the run that is due, and with this node as its runner if it may
    /// start.</summary>
    private CronProgress ChooseRun(CronProgress progress)
    {
        DateTimeOffset now = _time.GetUtcNow();
        progress = progress.ApplySchedule(_job.Schedule, now);
        string? request = Request;
        if (progress.Running is not null)
        {
            progress =
                progress.CountCrash(id => NodeId.TryParse(id, null, out NodeId node) && _node.All.View.Contains(node));
        }
        else if (progress.Next <= now)
        {
            progress = progress.StartRun(_job.Schedule, now);
        }
        else if (request is not null && request != _seenRequest && request != progress.Request?.Id)
        {
            progress = progress.StartRequestedRun(request, _job.Schedule.ToLocal(now));
        }

        _seenRequest = request;
        return progress.Running is null || _stopping.IsCancellationRequested || IsHeldBack(progress.CountCrashes())
            ? progress
            : progress with { Runner = _self, Instance = _node.Name };
    }

    private bool IsHeldBack(int crashes)
    {
        bool hasPaused = _pausedSince is { } since && _time.GetElapsedTime(since) >= s_crashPause;
        bool isLast = _node.Groups.Find(_job.Group)?.View.Members.Count <= 1;
        return crashes >= CrashLimit || (!hasPaused && crashes >= (isLast ? 1 : 2));
    }

    private async Task RunOnceAsync(DateTimeOffset due, FreezeDetector freezes, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        _diagnostics.OnStarting(due);
        Exception? failure = await TryJobAsync(due, stop).ConfigureAwait(false);

        // A job can react to its token by returning early, so even a normal return may have left work undone. During a
        // shutdown, a job can throw because a service that it needs has stopped.
        if (stop.IsCancellationRequested || (failure is not null && _stopping.IsCancellationRequested))
        {
            _diagnostics.OnInterrupted(due, failure);
            return;
        }

        _diagnostics.OnEnded(due, failure);
        await freezes.WaitForUpdatesAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await EndRunAsync(due, failure?.GetType().Name).ConfigureAwait(false);
    }

    private Task<CronProgress> EndRunAsync(DateTimeOffset due, string? error) => _progress.ChangeAsync(progress =>
        progress.Running == due ? progress.EndRun(_job.Schedule.ToLocal(_time.GetUtcNow()), error) : progress);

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
