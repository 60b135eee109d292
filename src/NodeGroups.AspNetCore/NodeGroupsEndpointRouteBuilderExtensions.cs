using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups;

/// <summary>Adds a live picture of the cluster to a web application.</summary>
public static class NodeGroupsEndpointRouteBuilderExtensions
{
    /// <summary>Maps a page that shows the cluster of the container's node, and the JSON behind it.</summary>
    /// <param name="endpoints">The application's endpoints.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <returns>The endpoints, to add conventions such as <c>RequireAuthorization("operators")</c>.</returns>
    /// <exception cref="InvalidOperationException"><c>AddNodeGroups</c> was not called.</exception>
    /// <remarks>
    /// <para>
    /// The application's authorization decides who sees the page. Without <c>RequireAuthorization</c>,
    /// <c>AllowAnonymous</c> or a fallback policy, only browsers on this machine do; all others get 404, as do
    /// pages of other sites and requests with a sign of a proxy. A proxy that leaves no sign cannot be detected, so
    /// outside the environment <c>Development</c> the start logs a warning.
    /// </para>
    /// <para>
    /// Below the path are <c>state</c> (a <see cref="ClusterStatus"/>), <c>member</c> (the <see cref="NodeStatus"/> of
    /// the member <c>id</c>) and <c>test</c>, which sends a test message to all members. It has to be a POST with the
    /// header <c>X-NodeGroups</c>.
    /// </para>
    /// </remarks>
    public static IEndpointConventionBuilder MapNodeGroups(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern = "/cluster")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        IServiceProvider services = endpoints.ServiceProvider;
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(INode)) == false)
        {
            throw new InvalidOperationException(
                "There is no node to show. Call builder.Services.AddNodeGroups(...) first.");
        }

        ClusterPage page = new(services);
        RouteGroupBuilder group = endpoints.MapGroup(pattern);
        new ViewerCheck(services).Guard(group);
        group.MapGet("", PageFiles.WritePageAsync).WithMetadata(ViewerCheck.LinkTarget);
        group.MapGet("cluster.js", PageFiles.WriteScriptAsync);
        group.MapGet("cluster.css", PageFiles.WriteStyleAsync);

        // A further route could collide with one of a released application.
        group.MapGet("state", http => http.Request.Query.ContainsKey("cache") ? page.WriteCacheAsync(http) : page.WriteStateAsync(http));
        group.MapGet("member", page.WriteMemberAsync);
        group.MapPost("test", page.WriteTestAsync);
        return group;
    }
}
