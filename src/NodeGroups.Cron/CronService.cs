using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace NodeGroups.Cron;

/// <summary>The hosted service of one cron job. It takes part in the choice of the job's owner, and runs a
/// <see cref="CronRunner"/> while this instance is that owner.</summary>
internal sealed class CronService(CronJob job, IServiceProvider services) : BackgroundService
{
    /// <summary>The last instance must save the sessions within the ten seconds that Compose gives it.</summary>
    private static readonly TimeSpan s_lastGracePeriod = TimeSpan.FromSeconds(5);

    private readonly INode _node = services.GetService<INode>() ?? throw new InvalidOperationException(
        $"The cron job '{job.Name}' needs a node, but none is registered. Call AddNodeGroups.");

    private readonly TimeProvider _time = services.GetService<TimeProvider>() ?? TimeProvider.System;

    private readonly CancellationTokenSource _stopping = CancellationTokenSource.CreateLinkedTokenSource(
        services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None);

    /// <summary>Cancelled when the run in progress at the shutdown has ended, or has had its time.</summary>
    private readonly CancellationTokenSource _leaving = new();
    private Task _participating = Task.CompletedTask;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (services.GetService<IServiceProviderIsService>()?.IsService(job.ServiceType) == false)
        {
            throw new InvalidOperationException(
                $"The cron job '{job.Name}' needs the service {job.ServiceType}, which is not registered. Register it, "
                + "for example with AddScoped.");
        }

        // Every instance has the progress before it is ready, so that a deployment cannot lose it.
        CronRunner runner = new(
            job,
            _node,
            await _node.All.GetValuesAsync(CronProgress.Map, cancellationToken).ConfigureAwait(false),
            await _node.All.GetValuesAsync(CronRunner.Requests, cancellationToken).ConfigureAwait(false),
            services,
            _stopping.Token);

        // Called here, so that invalid options fail the startup.
        _participating = _node.RunOnOneAsync(job.Group, runner.RunAsync, job.Options, _leaving.Token);
        TimeSpan gracePeriod = FindGracePeriod();
        _stopping.Token.Register(() => _ = LeaveAsync(runner, gracePeriod));
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        // A host can stop before ExecuteAsync has been called.
        await _stopping.CancelAsync().ConfigureAwait(false);
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        await _leaving.CancelAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await _participating.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // The application is shutting down.
        }
    }

    /// <summary>Returns half of the host's <c>ShutdownTimeout</c>.</summary>
    private TimeSpan FindGracePeriod()
    {
        HostOptions host = services.GetService<IOptions<HostOptions>>()?.Value ?? new HostOptions();
        if (host.ShutdownTimeout == Timeout.InfiniteTimeSpan)
        {
            // Whatever enforces the timeout in place of the host removes it after the application has configured it.
            host = new OptionsFactory<HostOptions>(services.GetServices<IConfigureOptions<HostOptions>>(), [])
                .Create(Options.DefaultName);
        }

        return host.ShutdownTimeout == Timeout.InfiniteTimeSpan ? host.ShutdownTimeout : host.ShutdownTimeout / 2;
    }

    /// <summary>Stays the owner while a run in progress has time to finish. Never throws.</summary>
    private async Task LeaveAsync(CronRunner runner, TimeSpan gracePeriod)
    {
        using CancellationTokenSource over = new(gracePeriod, _time);
        Task[] ends = [runner.FinishAsync(over.Token), WaitUntilLastAsync(over.Token)];
        await Task.WhenAny(ends).ConfigureAwait(false);
        await _leaving.CancelAsync().ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(ends).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <remarks>The other instances leave the group as soon as their own shutdown starts.</remarks>
    private async Task WaitUntilLastAsync(CancellationToken over)
    {
        await Task.Delay(s_lastGracePeriod, _time, over).ConfigureAwait(false);
        if (_node.Groups.Find(job.Group) is { } group)
        {
            await group.WaitForViewAsync(static view => view.Members.Count <= 1, over).ConfigureAwait(false);
        }
    }
}
