using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Routing;

/// <summary>One call of <c>RouteToHolder</c>. It gives each of its endpoints a <see cref="KeyRule"/>, and refuses
/// those that cannot be routed.</summary>
/// <param name="findKey">Returns the key of a request.</param>
/// <param name="keepsKey">Whether an instance keeps a key after its last request.</param>
internal sealed class KeyConvention(Func<HttpContext, string?> findKey, bool keepsKey)
{
    private const string NotRegistered =
        "routing is not registered. Add the line builder.Services.AddNodeGroupsRouting();";

    /// <summary>SignalR's default for how long a connection survives without a request.</summary>
    private static readonly TimeSpan s_disconnectTimeout = TimeSpan.FromSeconds(15);

    /// <summary>MVC applies no conventional route to an action with a route attribute. Such a route then has only the
    /// endpoint that generates links.</summary>
    /// <exception cref="InvalidOperationException">A call covers no endpoint that can match a request.</exception>
    public static void ThrowIfAnyIsIgnored(IEnumerable<Endpoint> endpoints)
    {
        IEnumerable<IGrouping<KeyConvention?, Endpoint>> calls = endpoints
            .GroupBy(static endpoint => endpoint.Metadata.GetMetadata<KeyRule>()?.Convention)
            .Where(static call => call.Key is not null);
        foreach (IGrouping<KeyConvention?, Endpoint> call in calls)
        {
            if (call.All(static endpoint =>
                endpoint.Metadata.GetMetadata<ISuppressMatchingMetadata>()?.SuppressMatching == true))
            {
                throw Refuse(
                    call.First().DisplayName,
                    "no action uses that route. An action with a route attribute ignores conventional routes, so pass "
                    + "a function, as in app.MapControllers().RouteToHolder(http => "
                    + "http.GetRouteValue(\"id\") is string id ? $\"jobs/{id}\" : null);");
            }
        }
    }

    /// <returns>False if the endpoint has a rule already. An endpoint comes before its groups.</returns>
    /// <exception cref="InvalidOperationException">The endpoint cannot be routed.</exception>
    public bool TryApply(EndpointBuilder endpoint)
    {
        if (FindObstacle(endpoint) is { } obstacle)
        {
            throw Refuse(endpoint.DisplayName, obstacle);
        }

        if (endpoint.Metadata.OfType<KeyRule>().Any())
        {
            return false;
        }

        endpoint.Metadata.Add(new KeyRule(this, findKey, endpoint));
        bool hasStateBetweenRequests =
            keepsKey || endpoint.Metadata.Any(static item => item is HubMetadata or ComponentTypeMetadata);
        if (hasStateBetweenRequests && endpoint.RequestDelegate is { } handler)
        {
            endpoint.RequestDelegate = http => RunAndKeepAsync(http, handler);
        }

        return true;
    }

    private static InvalidOperationException Refuse(string? endpoint, string obstacle) =>
        new($"RouteToHolder cannot route '{endpoint}', because {obstacle}");

    private static string? FindObstacle(EndpointBuilder endpoint)
    {
        // Blazor's endpoints have no services, so their first request checks this.
        IServiceProvider services = endpoint.ApplicationServices;
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(IHolders)) == false)
        {
            return NotRegistered;
        }

        if (endpoint.Metadata.OfType<IDynamicEndpointMetadata>().Any(static metadata => metadata.IsDynamic))
        {
            return "it only stands for another endpoint, as a fallback to a page does. Route that page or controller.";
        }

        return endpoint.Metadata.Any(static item => item.GetType().Name == "GrpcMethodMetadata")
            ? "gRPC needs trailers, which forwarded requests do not support."
            : null;
    }

    /// <remarks>As part of the handler, it runs only for a request that has passed authorization.</remarks>
    private static async Task RunAndKeepAsync(HttpContext http, RequestDelegate handler)
    {
        Endpoint endpoint = http.GetEndpoint()!;
        RequestRoute route = http.Features.Get<RequestRoute>() ?? throw Refuse(endpoint.DisplayName, NotRegistered);
        try
        {
            await handler(http).ConfigureAwait(false);
        }
        finally
        {
            // MVC's filters authorize inside the handler.
            if (http.Response.StatusCode is not (StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden
                or StatusCodes.Status404NotFound))
            {
                route.Pin?.Keep(HubRoutes.HasToken(http.Request, endpoint) ? GetLongestGap(http) : TimeSpan.Zero);
            }
        }
    }

    /// <summary>Returns how long a hub connection can live without a request, as between two long polls. SignalR looks
    /// for such connections only now and then, so this allows twice its timeout.</summary>
    private static TimeSpan GetLongestGap(HttpContext http) =>
        2 * (http.RequestServices.GetService<IOptions<ConnectionOptions>>()?.Value.DisconnectTimeout
            ?? s_disconnectTimeout);
}
