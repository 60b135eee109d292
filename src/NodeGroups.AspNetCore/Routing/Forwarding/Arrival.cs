using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace NodeGroups.Routing;

/// <summary>A request as the web server delivered it, before any middleware has changed it.</summary>
/// <remarks>The holder runs the middleware before routing again. Given the changed request, it would apply forwarded
/// headers a second time, and trust an address that the client has chosen. Every request pays for this copy, so it has
/// only what middleware changes.</remarks>
internal sealed class Arrival
{
    public Arrival(HttpContext http)
    {
        IHttpRequestFeature request = http.Features.GetRequiredFeature<IHttpRequestFeature>();
        (Method, Scheme, Body) = (request.Method, request.Scheme, request.Body);
        (PathBase, Path, QueryString) = (request.PathBase, request.Path, request.QueryString);
        Headers = new KeyValuePair<string, StringValues>[request.Headers.Count];
        request.Headers.CopyTo(Headers, 0);
        IHttpConnectionFeature? connection = http.Features.Get<IHttpConnectionFeature>();
        (RemoteAddress, RemotePort) = (connection?.RemoteIpAddress, connection?.RemotePort ?? 0);
        ResponseBody = http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        Tls = http.Features.Get<ITlsConnectionFeature>();
        Aborted = http.RequestAborted;
    }

    public string Method { get; }

    public string Scheme { get; }

    public string PathBase { get; }

    public string Path { get; }

    public string QueryString { get; }

    public KeyValuePair<string, StringValues>[] Headers { get; }

    public Stream Body { get; }

    public IHttpResponseBodyFeature ResponseBody { get; }

    public IPAddress? RemoteAddress { get; }

    public int RemotePort { get; }

    public ITlsConnectionFeature? Tls { get; }

    /// <summary>Gets the server's token. Middleware adds timeouts to it, which only the holder may enforce.</summary>
    public CancellationToken Aborted { get; }
}
