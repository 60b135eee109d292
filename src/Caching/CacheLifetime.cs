using Microsoft.Extensions.Hosting;

namespace NodeGroups.Caching;

/// <summary>Creates a cache when the host starts, so that a wrong registration stops the start, and hands its last
/// notices to the node when the host stops.</summary>
/// <param name="resolve">Creates the cache, and returns its sender.</param>
internal sealed class CacheLifetime(Func<NoticeSender> resolve) : IHostedLifecycleService
{
    private NoticeSender? _sender;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _sender = resolve();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits for the notices so far: a node that was registered later stops before the next step.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => StoppedAsync(cancellationToken);

    public Task StoppedAsync(CancellationToken cancellationToken) =>
        _sender?.FlushAsync(cancellationToken) ?? Task.CompletedTask;
}
