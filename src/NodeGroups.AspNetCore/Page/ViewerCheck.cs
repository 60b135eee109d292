using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups;

/// <summary>
/// Controls access to the live cluster page. If the application has configured authorization for the page, that
/// decides. Otherwise only requests from this machine are admitted (<see cref="LocalRequest"/>).
/// </summary>
internal sealed partial class ViewerCheck(IServiceProvider services)
{
    private readonly ILogger _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("NodeGroups.Page");
    private int _hasWarned;

    /// <summary>Gets the metadata of an endpoint that a link on another site may lead to.</summary>
    public static object LinkTarget { get; } = new();

    /// <summary>Guards all endpoints of a group, so that none can be added without the check.</summary>
    public void Guard(IEndpointConventionBuilder group)
    {
        group.Add(endpoint =>
        {
            RequestDelegate next = endpoint.RequestDelegate!;
            endpoint.Metadata.Add(this);
            endpoint.RequestDelegate = http => AnswerAsync(http, next);
        });

        // The application adds its authorization after the mapping, so the check must wait for startup.
        services.GetService<IHostApplicationLifetime>()?.ApplicationStarted.Register(() => _ = CheckAtStartupAsync());
    }

    /// <summary>Returns whether the application has configured authorization or anonymous access for an
    /// endpoint.</summary>
    private static async ValueTask<bool> HasAuthorizationAsync(
        EndpointMetadataCollection metadata, IServiceProvider scope) =>
        metadata.GetMetadata<IAuthorizeData>() is not null
        || metadata.GetMetadata<AuthorizationPolicy>() is not null
        || metadata.GetMetadata<IAllowAnonymous>() is not null
        || (scope.GetService<IAuthorizationPolicyProvider>() is { } policies
            && await policies.GetFallbackPolicyAsync().ConfigureAwait(false) is not null);

    private async Task AnswerAsync(HttpContext http, RequestDelegate next)
    {
        EndpointMetadataCollection metadata = http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty;
        if (await HasAuthorizationAsync(metadata, http.RequestServices).ConfigureAwait(false)
            || LocalRequest.FindObstacle(http, metadata.Contains(LinkTarget)) is not { } obstacle)
        {
            await next(http).ConfigureAwait(false);
            return;
        }

        // Any client can repeat the request endlessly, so only the first rejection is a warning.
        LogLevel level = Interlocked.Exchange(ref _hasWarned, 1) == 0 ? LogLevel.Warning : LogLevel.Debug;
        Refused(_logger, level, http.Connection.RemoteIpAddress, obstacle);
        http.Response.StatusCode = StatusCodes.Status404NotFound;
    }

    private async Task CheckAtStartupAsync()
    {
        try
        {
            await WarnIfOpenAsync().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // This is no warning, because a working policy provider may need a request.
            NotChecked(_logger, exception);
        }
    }

    private async Task WarnIfOpenAsync()
    {
        if (services.GetRequiredService<IHostEnvironment>().IsDevelopment())
        {
            return;
        }

        RouteEndpoint? page = services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .FirstOrDefault(endpoint => endpoint.Metadata.Contains(this) && endpoint.Metadata.Contains(LinkTarget));
        using IServiceScope scope = services.CreateScope();
        if (page is not null
            && !await HasAuthorizationAsync(page.Metadata, scope.ServiceProvider).ConfigureAwait(false))
        {
            NoAuthorization(_logger, page.RoutePattern.RawText);
        }
    }

    /// <remarks>Without authorization, the page is available
    /// <see href="../docs/reference/symptoms.md#the-live-page">only on this machine</see>. Only the first rejected
    /// request is logged as a warning.</remarks>
    [LoggerMessage(EventId = 1600, Message =
        "Rejected a request for the live page from {Address}, because {Reason}. To allow such requests, add "
        + "RequireAuthorization(...) or AllowAnonymous() to MapNodeGroups.")]
    private static partial void Refused(ILogger logger, LogLevel level, IPAddress? address, string reason);

    [LoggerMessage(EventId = 1601, Level = LogLevel.Warning, Message =
        "The live page at {Path} requires no authorization. It accepts only requests from this machine, but a proxy on "
        + "this machine that adds no headers can expose the page to all of the proxy's clients. Add "
        + "RequireAuthorization(...) to MapNodeGroups.")]
    private static partial void NoAuthorization(ILogger logger, string? path);

    [LoggerMessage(EventId = 1602, Level = LogLevel.Information, Message =
        "Could not check at startup whether the live page requires authorization. Each request is still checked. "
        + "Make sure that MapNodeGroups has RequireAuthorization(...) or a fallback policy.")]
    private static partial void NotChecked(ILogger logger, Exception exception);
}
