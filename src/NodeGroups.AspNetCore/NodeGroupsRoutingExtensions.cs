using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Routing;

namespace NodeGroups;

/// <summary>Forwards requests to the instance that has their hub connection, Blazor circuit or key.</summary>
public static class NodeGroupsRoutingExtensions
{
    /// <summary>Lets all SignalR hubs and Blazor Server circuits work <see href="../docs/routing.md">without sticky
    /// sessions</see>. It also enables <c>RouteToHolder</c>, and adds <see cref="IHolders"/>.</summary>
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
    /// <param name="keepKey">Whether the instance keeps the key after its last request, until it shuts down. Use this
    /// for state that stays in memory between requests. Hubs and Blazor always keep their keys.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>The application needs <see cref="AddNodeGroupsRouting"/>. Its startup fails if the key names a value that
    /// the route does not have, or if the endpoint is a gRPC method or can match no request.</remarks>
    /// <exception cref="ArgumentException">The key is empty, or its braces do not enclose plain names.</exception>
    public static TBuilder RouteToHolder<TBuilder>(this TBuilder builder, string key, bool keepKey = false)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(key);
        KeyTemplate template = new(key);
        KeyConvention convention = new(template.Format, keepKey);

        // The last step sees the handler's parameters.
        builder.Finally(endpoint =>
        {
            if (convention.TryApply(endpoint))
            {
                template.Check(endpoint);
            }
        });
        return builder;
    }

    /// <summary>Runs each request of an endpoint on the instance that holds the key that a function returns.</summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="builder">An endpoint or a group of endpoints, such as a hub or all controllers.</param>
    /// <param name="key">Returns the key of a request, or null to run the request where it arrives. It runs before
    /// authentication and on two instances, so it must depend only on the path, the query and the headers. Route values
    /// that are integers or GUIDs have their usual spelling. If it throws, the request fails as it would in the
    /// endpoint.</param>
    /// <param name="keepKey">Whether the instance keeps the key after its last request, until it shuts down. Use this
    /// for state that stays in memory between requests. Hubs and Blazor always keep their keys.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>The application needs <see cref="AddNodeGroupsRouting"/>. Its startup fails if the endpoint is a gRPC
    /// method or can match no request.</remarks>
    public static TBuilder RouteToHolder<TBuilder>(
        this TBuilder builder, Func<HttpContext, string?> key, bool keepKey = false)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(key);
        KeyConvention convention = new(key, keepKey);
        builder.Finally(endpoint => convention.TryApply(endpoint));
        return builder;
    }
}
