using System.Security.Principal;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>Sends a request to another instance, and waits until its response starts. Thread-safe.</summary>
/// <remarks>That happens during routing. After a refusal, the request can therefore still run on this instance, without
/// passing the middleware before routing twice.</remarks>
internal sealed class RequestForwarder(
    HopChannel channel, TimeProvider time, RoutingDiagnostics diagnostics, CancellationToken stopping)
{
    /// <summary>How long a shutdown waits for a response that may never come. The first long poll of a connection is
    /// answered at once, and SignalR's JavaScript client stops reconnecting if that poll fails.</summary>
    private static readonly TimeSpan s_shutdownGrace = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="HopChannel.CanReach"/>
    public bool CanReach(NodeId instance) => channel.CanReach(instance);

    /// <param name="http">The request.</param>
    /// <param name="route">Gets the running request, or the status of its failure.</param>
    /// <param name="holder">The other instance.</param>
    /// <param name="isEndless">Whether the response may never come, as for a long poll.</param>
    /// <returns>False if the request has not run, and can be tried elsewhere.</returns>
    public async ValueTask<bool> TryForwardAsync(HttpContext http, RequestRoute route, NodeId holder, bool isEndless)
    {
        if (!channel.CanReach(holder))
        {
            return false;
        }

        if (FindObstacle(http) is { } obstacle)
        {
            diagnostics.OnUnsupported(obstacle);
            route.FailureStatus = StatusCodes.Status501NotImplemented;
            return true;
        }

        ArraySegment<byte> head = RequestHead.Write(http, route.Arrival!, mayAddBody: channel.HasSpareMemory);
        if (channel.TryOpen(holder, head, out bool isFull) is not { } hop)
        {
            return isFull && FailAsFull(route);
        }

        OutgoingRequest outgoing = route.Outgoing = new OutgoingRequest(http, route.Arrival!, hop, stopping);
        hop.OpenWindow(isForBody: !isEndless);
        hop.Flush();
        using CancellationTokenRegistration cut = isEndless ? CutAtShutdown(outgoing) : default;
        FrameKind reply = await outgoing.WaitForReplyAsync().ConfigureAwait(false);
        if (reply is FrameKind.Head or FrameKind.Upgrade)
        {
            return true;
        }

        route.Outgoing = null;
        await outgoing.DisposeAsync().ConfigureAwait(false);
        return OnNoResponse(http, route, outgoing, reply);
    }

    /// <returns>Why a request cannot be forwarded; null if it can.</returns>
    private static string? FindObstacle(HttpContext http)
    {
        ReadOnlySpan<char> authorization = http.Request.Headers.Authorization.ToString();
        if (authorization.StartsWith("Negotiate ", StringComparison.OrdinalIgnoreCase)
            || authorization.StartsWith("NTLM ", StringComparison.OrdinalIgnoreCase)
            || http.User.Identity is WindowsIdentity)
        {
            return "It uses Windows authentication, which works only on the instance that has the client's connection. "
                + "Use cookies or tokens for hubs and routed endpoints.";
        }

        bool wasRead = http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.IsReadOnly == true
            && http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true
            && http.Features.Get<IHttpExtendedConnectFeature>()?.IsExtendedConnect != true;
        return wasRead && !http.Request.Body.CanSeek
            ? "Middleware before routing has read its body. Move that middleware after UseRouting, or let it call "
                + "EnableBuffering."
            : null;
    }

    private CancellationTokenRegistration CutAtShutdown(OutgoingRequest outgoing) =>
        stopping.Register(() => _ = outgoing.CutUnlessAnsweredAsync(s_shutdownGrace, time));

    private bool OnNoResponse(HttpContext http, RequestRoute route, OutgoingRequest outgoing, FrameKind reply)
    {
        switch (reply)
        {
            case FrameKind.Refuse when outgoing.IsRepeatable:
                return false;
            case FrameKind.Refuse:
                diagnostics.OnUnavailable("Its holder read the body before routing, and then no longer held the key.");
                route.FailureStatus = StatusCodes.Status503ServiceUnavailable;
                return true;
            case FrameKind.Busy:
                return FailAsFull(route);
            default:
                diagnostics.OnEnded(outgoing.Holder, isComplete: false, outgoing.IsCancelled);
                route.FailureStatus = StatusCodes.Status502BadGateway;
                if (outgoing.IsAbortedOnPurpose)
                {
                    http.Abort();
                }

                return true;
        }
    }

    private bool FailAsFull(RequestRoute route)
    {
        diagnostics.OnUnavailable(
            "Forwarded requests have used up their eighth of the heap on this instance or on the holder. Give the "
            + "instances more memory, or limit concurrent connections.");
        route.FailureStatus = StatusCodes.Status503ServiceUnavailable;
        return true;
    }
}
