using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using NodeGroups.SignalR;

namespace NodeGroups;

/// <summary>Connects the SignalR hubs of all instances of an application.</summary>
public static class NodeGroupsSignalRExtensions
{
    /// <summary>Lets every hub reach the clients of all instances, and adds <see cref="IHubPresence{THub}"/>.</summary>
    /// <param name="signalR">The result of <c>AddSignalR</c>.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>The application also needs <c>services.AddNodeGroups(...)</c>, before or after this call. Without it,
    /// or with a second backplane, the host does not start.</remarks>
    public static ISignalRServerBuilder AddNodeGroups(this ISignalRServerBuilder signalR)
    {
        ArgumentNullException.ThrowIfNull(signalR);
        IServiceCollection services = signalR.Services;
        if (services.Any(static service => service.ServiceType == typeof(BackplaneSetup)))
        {
            return signalR;
        }

        services.AddSingleton(provider => new BackplaneSetup(services, provider));
        services.AddHostedService(static provider => provider.GetRequiredService<BackplaneSetup>());
        services.AddSingleton(static provider => new RunningHubMethods(provider.GetRequiredService<BackplaneSetup>().Node));
        services.AddScoped<RunningHubMethods.Run>();
        services.Configure<HubOptions>(static options => options.AddFilter<RunningHubMethods>());
        services.AddSingleton(new SharedBackplanes());
        services.AddSingleton(typeof(HubBackplane<>));
        services.AddSingleton(typeof(HubLifetimeManager<>), typeof(NodeGroupsHubLifetimeManager<>));
        services.TryAddSingleton(typeof(IHubPresence<>), typeof(HubPresenceService<>));

        // An application's own handler is kept. The node then becomes a server at its first connection.
        Type handler = typeof(HubConnectionHandler<>);
        if (services.All(service => service.ServiceType != handler || service.ImplementationType == handler))
        {
            services.AddSingleton(handler, typeof(MappedHubHandler<>));
        }

        return signalR;
    }
}
