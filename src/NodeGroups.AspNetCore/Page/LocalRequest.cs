using System.Collections.Frozen;
using System.Net;
using Microsoft.AspNetCore.Http;

namespace NodeGroups;

/// <summary>
/// Checks a request for the live cluster page for signs that it comes from another machine, through a proxy or from
/// another website. Following a link to the page is allowed.
/// </summary>
internal static class LocalRequest
{
    /// <summary>The headers that browsers and HTTP clients send by themselves, besides <c>Sec-*</c>. Proxies, tunnels
    /// and CDNs have too many headers to list, so any other header indicates a proxy.</summary>
    private static readonly FrozenSet<string> s_clientHeaders = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        [
            "Accept", "Accept-Charset", "Accept-Encoding", "Accept-Language", "Alt-Used", "Authorization",
            "Cache-Control", "Connection", "Content-Length", "Content-Type", "Cookie", "DNT", "Expect", "Host",
            "HTTP2-Settings", "If-Match", "If-Modified-Since", "If-None-Match", "If-Range", "If-Unmodified-Since",
            "Keep-Alive", "Origin", "Pragma", "Priority", "Purpose", "Range", "Referer", "TE", "Transfer-Encoding",
            "Upgrade", "Upgrade-Insecure-Requests", "User-Agent", "X-Requested-With",

            // Hints of browsers, which another application at localhost may have requested.
            "Available-Dictionary", "Device-Memory", "Dictionary-ID", "Downlink", "DPR", "ECT", "RTT", "Save-Data",
            "Viewport-Width", "Width",

            // HttpClient adds these inside an activity, and Postman always.
            "baggage", "Correlation-Context", "Request-Id", "traceparent", "tracestate", "Postman-Token",

            ClusterPage.TestHeader,
        ]);

    /// <summary>Returns why a request may come from another machine or site; null if nothing suggests that.</summary>
    /// <param name="http">The request.</param>
    /// <param name="isLinkTarget">Whether a link on another site may lead here.</param>
    public static string? FindObstacle(HttpContext http, bool isLinkTarget) =>
        FindOtherMachine(http)
        ?? FindIntermediary(http.Request)
        ?? (isLinkTarget && IsNavigation(http.Request) ? null : FindOtherSite(http.Request));

    private static string? FindOtherMachine(HttpContext http)
    {
        if (http.Connection.RemoteIpAddress is not { } address)
        {
            return "the connection has no IP address, as with a Unix socket or a test server";
        }

        if (!IsLoopback(address))
        {
            return "the browser is not on this machine";
        }

        // With DNS rebinding, another site can make its own name resolve to this machine.
        return NamesThisMachine(http.Request.Host.Host)
            ? null
            : "the host in the request's URL is not localhost or a loopback address";
    }

    /// <summary>Detects a proxy on this machine, which also connects over loopback.</summary>
    private static string? FindIntermediary(HttpRequest request)
    {
        if (HttpProtocol.IsHttp10(request.Protocol))
        {
            return "the request uses HTTP/1.0, which indicates a proxy";
        }

        return request.Headers.Keys.FirstOrDefault(static name => !IsClientHeader(name)) is { } header
            ? $"the request has the header {Uri.EscapeDataString(header)}, which may indicate a proxy"
            : null;
    }

    /// <summary>Detects a cross-site request. The application's CORS policy might let the other site read the
    /// response.</summary>
    private static string? FindOtherSite(HttpRequest request)
    {
        // Old browsers send no Sec-Fetch-Site, and no browser sends it to a proxy's plain HTTP address.
        bool isOwnSite = (string?)request.Headers["Sec-Fetch-Site"] is null or "same-origin" or "none"
            && HasOwnOrigin(request)
            && HasLocalReferrer(request);
        return isOwnSite ? null : "a page on another site sent the request";
    }

    private static bool IsNavigation(HttpRequest request) =>
        (string?)request.Headers["Sec-Fetch-Mode"] is null or "navigate" && request.Headers.Origin.Count == 0;

    private static bool HasOwnOrigin(HttpRequest request) =>
        (string?)request.Headers.Origin is not { } origin
        || origin.Equals($"{request.Scheme}://{request.Host.Value}", StringComparison.OrdinalIgnoreCase);

    private static bool HasLocalReferrer(HttpRequest request) =>
        (string?)request.Headers.Referer is not { } referrer
        || (Uri.TryCreate(referrer, UriKind.Absolute, out Uri? page) && NamesThisMachine(page.Host));

    private static bool IsClientHeader(string name) =>
        s_clientHeaders.Contains(name) || name.StartsWith("Sec-", StringComparison.OrdinalIgnoreCase);

    /// <summary>Names below <c>localhost</c> are this machine, too (RFC 6761).</summary>
    private static bool NamesThisMachine(string host) => IPAddress.TryParse(host, out IPAddress? address)
        ? IsLoopback(address)
        : $".{host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);

    private static bool IsLoopback(IPAddress address) =>
        IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
