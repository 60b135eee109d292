using System.Net;

namespace NodeGroups.Discovery;

/// <summary>
/// The names and format of the node tags in which a member offers a service's URLs or reports that it is unhealthy.
/// Both service discovery packages compile this file.
/// </summary>
internal static class EndpointTag
{
    public const string Prefix = "nodegroups.endpoint.";
    public const char Separator = ' ';

    /// <summary>The tag of a member with a health check that is failing, or has no first result yet.</summary>
    public const string Unhealthy = "nodegroups.unhealthy";

    private const int LongestName = 63;

    /// <summary>Accepts a service such as <c>catalog</c>, and a named endpoint such as <c>_grpc.catalog</c>.</summary>
    public static bool IsName(string name) => name.Length <= LongestName
        && (name.Split('.') is [['_', .. string endpoint], string service] ? IsLabel(endpoint) && IsServiceName(service) : IsServiceName(name));

    public static string Of(string name) => Prefix + name.ToLowerInvariant();

    /// <summary>A name has no dots and is no address, so that no member can capture the requests for a public or a local host.</summary>
    private static bool IsServiceName(string name) =>
        IsLabel(name) && !name.Equals("localhost", StringComparison.OrdinalIgnoreCase) && !IPAddress.TryParse(name, out _);

    private static bool IsLabel(string text) =>
        text.Length > 0 && char.IsAsciiLetterOrDigit(text[0]) && text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
