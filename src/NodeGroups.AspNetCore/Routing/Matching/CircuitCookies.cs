using Microsoft.AspNetCore.Http;

namespace NodeGroups.Routing;

/// <summary>Names the instance of a browser's Blazor circuits in cookies. A reconnect starts a new connection, so
/// nothing else says where its circuit is.</summary>
/// <remarks>Browsers send a cookie to all ports of a host, so other applications there overwrite it. Each therefore
/// moves the instances that it finds to a second cookie, and uses the latest one that is its own.</remarks>
internal static class CircuitCookies
{
    private const string LatestName = "NodeGroups.Circuit";
    private const string EarlierName = "NodeGroups.Circuit.Earlier";
    private const int InstancesLimit = 8;

    /// <summary>Returns the instances of all applications, with the latest first.</summary>
    public static IEnumerable<NodeId> Read(HttpRequest request) =>
        FindValues(request, LatestName).Concat(FindValues(request, EarlierName))
            .SelectMany(static value => value.Split('.'))
            .Select(static text => NodeId.TryParse(text, null, out NodeId id) ? id : NodeId.None)
            .Where(static id => !id.IsNone).Distinct().Take(InstancesLimit);

    /// <summary>Sets the cookies if the response accepts a new connection, with or without a negotiation.</summary>
    public static void SetOnSuccess(HttpContext http, NodeId self) => http.Response.OnStarting(() =>
    {
        if (http.Response.StatusCode is StatusCodes.Status200OK or StatusCodes.Status101SwitchingProtocols)
        {
            Append(http, LatestName, self.ToString());
            NodeId[] earlier = [.. Read(http.Request).Where(id => id != self).Take(InstancesLimit - 1)];
            if (earlier.Length > 0)
            {
                Append(http, EarlierName, string.Join('.', earlier));
            }
        }

        return Task.CompletedTask;
    });

    /// <remarks><c>HttpRequest.Cookies</c> has only one of several cookies that differ in their paths.</remarks>
    private static IEnumerable<string> FindValues(HttpRequest request, string name) =>
        from line in request.Headers.Cookie
        from cookie in line.Split(';', StringSplitOptions.TrimEntries)
        where cookie.StartsWith($"{name}=", StringComparison.Ordinal)
        select cookie[(name.Length + 1)..];

    /// <remarks>Without a path, the browser takes that of the request, also behind a proxy that removes a
    /// prefix.</remarks>
    private static void Append(HttpContext http, string name, string value) => http.Response.Cookies.Append(
        name,
        value,
        new CookieOptions
        {
            Path = null,
            HttpOnly = true,
            IsEssential = true,
            Secure = http.Request.IsHttps,
            SameSite = SameSiteMode.Lax,
        });
}
