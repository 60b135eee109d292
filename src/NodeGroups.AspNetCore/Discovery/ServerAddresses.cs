using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.Discovery;

/// <summary>Assigns the web server's listening addresses to the services that the application offers for service
/// discovery.</summary>
internal sealed partial class ServerAddresses(IServer? server, Node node, IEnumerable<OfferedEndpoint> offers, ILogger logger)
{
    private const string TestServer = "Microsoft.AspNetCore.TestHost.TestServer";

    /// <summary>A test server reports the URLs of the configuration, although it opens no port.</summary>
    private readonly string[] _listening =
        server?.GetType().FullName == TestServer ? [] : [.. server?.Features.Get<IServerAddressesFeature>()?.Addresses ?? []];

    /// <summary>Outside a test cluster, an offer with neither a URL nor a web server is a mistake.</summary>
    private bool MayLackAddresses => server is not null || node.Runtime.Platform is not ProcessPlatform;

    /// <summary>Returns the URLs of an offered service, and logs likely mistakes.</summary>
    /// <exception cref="InvalidOperationException">Other members could not reach any URL.</exception>
    public string[] Assign(OfferedEndpoint offer)
    {
        if (offer.Url is null)
        {
            return AssignDefault(offer);
        }

        if (offer.HasWildcard && _listening.Length > 0 && !Array.Exists(_listening, offer.HasPortOf))
        {
            LogForeignPort(logger, offer.Name, offer.Url);
        }

        return offer.FindUrls(_listening, node.Address.Host);
    }

    [LoggerMessage(1986, LogLevel.Information,
        "The service {Service} is not offered, because no web server is listening on any address.")]
    private static partial void LogNoAddress(ILogger logger, string service);

    /// <remarks>If a port is only for gRPC or metrics, offer it as a named endpoint, such as <c>_grpc.catalog</c>. You
    /// can also pass the service's URL to <c>AddNodeGroupsServiceEndpoint</c>.</remarks>
    [LoggerMessage(1987, LogLevel.Warning,
        "The service {Service} is offered on several ports, and callers will use all of them: {Urls}.")]
    private static partial void LogSeveralPorts(ILogger logger, string service, string[] urls);

    /// <remarks>Check the URL that you pass to <c>AddNodeGroupsServiceEndpoint</c>. If the port is forwarded or belongs
    /// to another web server, replace the wildcard with the host.</remarks>
    [LoggerMessage(1988, LogLevel.Warning,
        "The service {Service} is offered at {Url}, but the web server is not listening on that scheme and port. "
        + "Unless a proxy forwards that address, correct the URL that you pass to AddNodeGroupsServiceEndpoint.")]
    private static partial void LogForeignPort(ILogger logger, string service, string url);

    private string[] AssignDefault(OfferedEndpoint offer)
    {
        if (_listening.Length == 0 && MayLackAddresses)
        {
            LogNoAddress(logger, offer.Name);
            return [];
        }

        OfferedEndpoint[] others = [.. offers.Where(other => !other.Name.Equals(offer.Name, StringComparison.OrdinalIgnoreCase))];
        List<string> assigned = [];
        foreach (IGrouping<string, string> scheme in offer.FindUrls(_listening, node.Address.Host).GroupBy(static url => new Uri(url).Scheme))
        {
            // A scheme's only port serves all names.
            string[] unnamed = [.. scheme.Where(url => !Array.Exists(others, other => other.HasPortOf(url)))];
            string[] urls = unnamed.Length > 0 ? unnamed : [.. scheme];
            if (urls.DistinctBy(static url => new Uri(url).Port).Count() > 1)
            {
                LogSeveralPorts(logger, offer.Name, urls);
            }

            assigned.AddRange(urls);
        }

        return [.. assigned];
    }
}
