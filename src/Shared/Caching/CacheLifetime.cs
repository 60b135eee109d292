using Microsoft.Extensions.Hosting;

namespace NodeGroups.Caching;

/// <summary>Creates a HybridCache or FusionCache when the host starts, so that a wrong registration fails at
/// startup.</summary>
/// <param name="resolve">Creates the cache unless it exists.</param>
internal sealed class CacheLifetime(Action resolve) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        resolve();
        return Task.CompletedTask;
    }

    /// <summary>Also creates the cache, because <c>WebHost</c> never calls <see cref="StartingAsync"/>.</summary>
    public Task StartAsync(CancellationToken cancellationToken) => StartingAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
