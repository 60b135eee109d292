using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Routing;

namespace NodeGroups;

/// <summary>Forwards requests to the instance that has their hub connection, Blazor circuit or key.</summary>
public static class NodeGroupsRoutingExtensions
{
    /// <summary>Lets all SignalR hubs and Blazor Server circuits work <see href="../docs/routing.md">without sticky
    /// sessions</see>. It also enables <see cref="RouteToHolder"/>, and adds <see cref="IHolders"/>.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>A request that reaches another instance travels to the right one in the cluster's connections. Keep
    /// sticky sessions until every instance has this line.</remarks>
    public static IServiceCollection AddNodeGroupsRouting(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(static service => service.ServiceType == typeof(RoutingParts)))
        {
            return services;
        }

        // The first filter comes before forwarded headers. The first hosted service stops last, after all that hold keys.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter>(static provider =>
            new RoutingStartupFilter(PartsOf(provider).Incoming, PartsOf(provider).Diagnostics)));
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService, RoutingService>(static provider => new(provider)));
        return services.AddLogging().AddMetrics()
            .AddSingleton(static provider => new RoutingParts(provider))
            .AddSingleton<IHolders>(static provider => PartsOf(provider).Holders)
            .AddSingleton<MatcherPolicy>(static provider => new RoutingPolicy(PartsOf(provider).Router, PartsOf(provider).Node));

        static RoutingParts PartsOf(IServiceProvider provider) => provider.GetRequiredService<RoutingParts>();
    }

    /// <summary>Runs each request of an endpoint on the instance that holds its key. If no instance does, the one that
    /// received the request holds the key until the request ends.</summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="builder">An endpoint or a group of endpoints.</param>
    /// <param name="key">The key, with the names of route values in braces, such as <c>jobs/{id}</c>. A value that is an
    /// integer or a GUID is inserted as <c>$"{id}"</c> would insert it.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>The application needs <see cref="AddNodeGroupsRouting"/>. Its startup fails if the key names a value that
    /// the route does not have, or if the endpoint is a hub or a gRPC method.</remarks>
    /// <exception cref="ArgumentException">The key is empty, or its braces do not enclose plain names.</exception>
    public static TBuilder RouteToHolder<TBuilder>(this TBuilder builder, string key)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(key);
        string[] parts = KeyTemplate.Split(key);

        // The last step sees the handler's parameters. There, an endpoint comes before its groups.
        builder.Finally(endpoint =>
        {
            ThrowIfNotRoutable(endpoint);
            if (!endpoint.Metadata.OfType<KeyTemplate>().Any())
            {
                endpoint.Metadata.Add(new KeyTemplate(parts, endpoint));
            }
        });
        return builder;
    }

    private static void ThrowIfNotRoutable(EndpointBuilder endpoint)
    {
        string? obstacle = null;
        if (endpoint.ApplicationServices.GetService<RoutingParts>() is null)
        {
            obstacle = "routing is not registered. Add the line builder.Services.AddNodeGroupsRouting();";
        }
        else if (endpoint.Metadata.OfType<HubMetadata>().Any())
        {
            obstacle = "it is a hub, whose requests go to the instance of their connection. Map the hub without a key.";
        }
        else if (endpoint.Metadata.Any(static item => item.GetType().Name == "GrpcMethodMetadata"))
        {
            obstacle = "gRPC needs trailers, which forwarded requests do not support.";
        }

        if (obstacle is not null)
        {
            throw new InvalidOperationException($"RouteToHolder cannot route '{endpoint.DisplayName}', because {obstacle}");
        }
    }
}
