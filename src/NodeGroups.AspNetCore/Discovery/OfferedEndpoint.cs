using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.Discovery;

/// <summary>A service that the application offers to other members through
/// <c>AddNodeGroupsServiceEndpoint</c>.</summary>
/// <param name="Name">The service's name.</param>
/// <param name="Url">The service's address; null to use the web server's addresses.</param>
internal sealed record OfferedEndpoint(string Name, string? Url)
{
    /// <summary>Gets whether the URL's host is a wildcard, such as <c>*</c>.</summary>
    public bool HasWildcard => Url is not null && IsWildcard(BindingAddress.Parse(Url).Host);

    public static bool IsValid(string url)
    {
        string withHost = url.Replace("//*", "//any", StringComparison.Ordinal).Replace("//+", "//any", StringComparison.Ordinal);
        return Uri.TryCreate(withHost, UriKind.Absolute, out Uri? uri) && url == url.Trim()
            && uri is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "", Port: > 0 };
    }

    /// <summary>Returns the URLs at which other members can reach the service.</summary>
    /// <param name="listening">The addresses of the web server.</param>
    /// <param name="nodeHost">The host that the node advertises.</param>
    /// <exception cref="InvalidOperationException">No address is reachable.</exception>
    public string[] FindUrls(IReadOnlyCollection<string> listening, string nodeHost)
    {
        string[] candidates = Url is null ? [.. listening] : [Url];
        if (HasWildcard && listening.Any(HasPortOf))
        {
            // The web server may have opened this port at only some interfaces.
            candidates = [.. listening.Where(HasPortOf)];
        }

        string[] urls =
        [
            .. candidates.Select(BindingAddress.Parse)
                .Where(address => !address.IsUnixPipe && !address.IsNamedPipe && IsReachable(address.Host, nodeHost))
                .Select(address => new UriBuilder(address.Scheme, IsWildcard(address.Host) ? nodeHost : address.Host, address.Port).ToString()),
        ];
        return urls.Length > 0 ? urls : throw new InvalidOperationException(
            $"Other members cannot reach the service '{Name}' at [{string.Join(", ", candidates)}], "
            + $"because its node is at {nodeHost}. "
            + "Make the web server listen on all interfaces, for example with --urls http://*:8080, or pass a URL to "
            + "AddNodeGroupsServiceEndpoint.");
    }

    /// <summary>Returns whether its URL has the scheme and the port of an address.</summary>
    public bool HasPortOf(string address)
    {
        if (Url is null)
        {
            return false;
        }

        BindingAddress own = BindingAddress.Parse(Url);
        BindingAddress other = BindingAddress.Parse(address);
        return own.Port == other.Port && own.Scheme.Equals(other.Scheme, StringComparison.OrdinalIgnoreCase);
    }

    private static bool IsReachable(string host, string nodeHost)
    {
        // The other wildcards accept both versions of IP.
        if (host == "0.0.0.0" && IPAddress.TryParse(nodeHost, out IPAddress? node))
        {
            return node.AddressFamily == AddressFamily.InterNetwork || node.IsIPv4MappedToIPv6;
        }

        return !IsLoopback(host) || IsLoopback(nodeHost);
    }

    private static bool IsWildcard(string host) => host is "*" or "+" or "0.0.0.0" or "[::]";

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));
}
