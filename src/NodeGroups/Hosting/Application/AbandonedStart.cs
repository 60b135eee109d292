using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups;

/// <summary>Ends the startup of a .NET host cleanly if the host is stopped while its node is still joining the
/// cluster.</summary>
/// <remarks>
/// A hosted service cannot end the startup by itself. If it throws, the host logs and rethrows the exception. If it
/// returns, the host starts the other services without a node, and a web server then throws. So the node's hosted
/// service never returns, and a wrapper around <see cref="IHost"/> stops waiting for it.
/// </remarks>
internal sealed class AbandonedStart
{
    private readonly TaskCompletionSource _abandoned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isWatched;

    public bool HasHappened => _abandoned.Task.IsCompleted;

    /// <summary>Adds this class, and wraps the host if there is one.</summary>
    /// <param name="services">The services.</param>
    /// <param name="onHostCreated">Receives the host's service provider.</param>
    public static void AddTo(IServiceCollection services, Action<IServiceProvider> onHostCreated)
    {
        services.AddSingleton(static _ => new AbandonedStart());
        if (services.LastOrDefault(static service => service.ServiceType == typeof(IHost) && !service.IsKeyedService)
            is { ImplementationFactory: { } create } host)
        {
            services[services.IndexOf(host)] = ServiceDescriptor.Singleton<IHost>(provider =>
            {
                onHostCreated(provider);
                return new WatchingHost((IHost)create(provider), provider.GetRequiredService<AbandonedStart>());
            });
        }
    }

    /// <summary>Abandons the start.</summary>
    /// <returns>A task for the hosted service to await. It completes only if no wrapper has started the host.</returns>
    public Task AbandonAsync()
    {
        if (!_isWatched)
        {
            return Task.CompletedTask;
        }

        _abandoned.TrySetResult();
        return new TaskCompletionSource().Task;
    }

    private sealed class WatchingHost(IHost host, AbandonedStart start) : IHost, IAsyncDisposable
    {
        public IServiceProvider Services => host.Services;

        public Task StartAsync(CancellationToken cancellationToken = default)
        {
            start._isWatched = true;
            return Task.WhenAny(host.StartAsync(cancellationToken), start._abandoned.Task).Unwrap();
        }

        /// <summary>
        /// After an abandoned startup, stops only the node. The host would stop services that never started.
        /// </summary>
        public Task StopAsync(CancellationToken cancellationToken = default) => start.HasHappened
            ? Services.GetRequiredService<NodeStarter>().Shared.StopAsync(hostTimeout: cancellationToken)
            : host.StopAsync(cancellationToken);

        public void Dispose() => host.Dispose();

        public ValueTask DisposeAsync()
        {
            if (host is IAsyncDisposable disposable)
            {
                return disposable.DisposeAsync();
            }

            host.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
