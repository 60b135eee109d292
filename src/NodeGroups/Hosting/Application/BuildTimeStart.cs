using System.Reflection;

namespace NodeGroups;

/// <summary>
/// Isolates the node when a build runs the application to generate an OpenAPI document. The node has the application's
/// real settings, but must neither wait for a cluster nor disturb one.
/// </summary>
internal static class BuildTimeStart
{
    /// <summary>Gets whether a build is running this process, by the check that ASP.NET Core documents.</summary>
    public static bool IsThisProcess => Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";

    public static void Isolate(NodeOptions options)
    {
        options.ClearSeeds();
        options.MinimumMembers = 1;
        options.Listen = NodeAddress.Loopback();
        options.Advertise = null;
        options.DataFolder = string.Empty;
        options.ReadyFile = null;
        options.TransportFactory = null;

        // A build machine has no key file.
        options.Security = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());
    }
}
