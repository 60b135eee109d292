using System.Net;

namespace NodeGroups.Discovery;

/// <summary>The tag in which a member offers the URLs of a service. Both packages of service discovery compile this file.</summary>
internal static class EndpointTag
{
    public const string Prefix = "nodegroups.endpoint.";
    public const char Separator = ' ';

    /// <summary>A name has no dots and is no address, so that no member can capture the requests for a public or a local host.</summary>
    public static bool IsServiceName(string name) => name.Length is > 0 and <= 63
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_') && char.IsAsciiLetterOrDigit(name[0])
        && !name.Equals("localhost", StringComparison.OrdinalIgnoreCase) && !IPAddress.TryParse(name, out _);

    public static string Of(string service) => Prefix + service.ToLowerInvariant();
}
