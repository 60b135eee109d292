using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.SignalR;

/// <summary>
/// The services that the backplanes of all SignalR hubs need. It is a hosted service so that a wrong registration fails
/// at startup, even if no hub is used yet.
/// </summary>
internal sealed class BackplaneSetup : IHostedService
{
    /// <exception cref="InvalidOperationException">There is no node, or a second backplane.</exception>
    public BackplaneSetup(IServiceCollection registrations, IServiceProvider services)
    {
        if (registrations.FirstOrDefault(IsOtherBackplane) is { } other)
        {
            throw new InvalidOperationException(
                $"SignalR has two backplanes: NodeGroups and {other.ImplementationType!.Assembly.GetName().Name}. "
                + "Remove either the call that adds the other backplane, such as AddStackExchangeRedis(...), or "
                + "AddSignalR().AddNodeGroups().");
        }

        Node = services.GetService<INode>() ?? throw new InvalidOperationException(
            "AddSignalR().AddNodeGroups() needs a node. Add this line before or after it: "
            + "builder.Services.AddNodeGroups(builder.Configuration.GetSection(\"NodeGroups\"));");
        Logger = services.GetService<ILoggerFactory>()?.CreateLogger("NodeGroups.SignalR") ?? NullLogger.Instance;
        Time = new GuardedTime(services.GetService<TimeProvider>() ?? TimeProvider.System, Logger);
        Meter = services.GetService<IMeterFactory>()?.Create(NodeGroupsTelemetry.SourceName);
    }

    public INode Node { get; }

    public TimeProvider Time { get; }

    public ILogger Logger { get; }

    /// <summary>Gets the meter; null if the application has not registered metrics.</summary>
    public Meter? Meter { get; }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static bool IsOtherBackplane(ServiceDescriptor service) =>
        service.ServiceType == typeof(HubLifetimeManager<>) && !service.IsKeyedService
        && service.ImplementationType is { } type
        && type != typeof(DefaultHubLifetimeManager<>) && type != typeof(NodeGroupsHubLifetimeManager<>);
}
