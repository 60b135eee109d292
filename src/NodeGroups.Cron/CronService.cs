using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Cron;

/// <summary>The hosted service of one cron job. It takes part in the choice of the job's owner, and runs a
/// <see cref="CronRunner"/> while this instance is that owner.</summary>
internal sealed class CronService(CronJob job, IServiceProvider services) : BackgroundService
{
    private readonly INode _node = services.GetService<INode>() ?? throw new InvalidOperationException(
        $"The cron job '{job.Name}' needs a node, but none is registered. Call AddNodeGroups.");

    private readonly CancellationTokenSource _stopping = CancellationTokenSource.CreateLinkedTokenSource(
        services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None);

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
        ISharedValues<CronProgress> shared =
            await _node.All.GetValuesAsync(CronProgress.Map, cancellationToken).ConfigureAwait(false);
        CronRunner runner = new(job, _node, shared, services, _stopping.Token);

        // Called here, so that invalid options fail the startup.
        _participating = _node.RunOnOneAsync(job.Group, runner.RunAsync, job.Options, _stopping.Token);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        // A host can stop before ExecuteAsync has been called.
        await _stopping.CancelAsync().ConfigureAwait(false);
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await _participating.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The application is shutting down.
        }
    }
}
