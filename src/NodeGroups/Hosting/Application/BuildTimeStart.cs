using System.Reflection;

namespace NodeGroups;

/// <summary>A build that writes an OpenAPI document starts the application with the settings of its files. That node
/// must neither wait for a cluster nor disturb one.</summary>
internal static class BuildTimeStart
{
    /// <summary>Gets whether this is such a start, by the test that ASP.NET Core documents.</summary>
    public static bool IsThisProcess => Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";

    public static void Isolate(NodeOptions options)
    {
        options.ClearSeeds();
        options.MinimumMembers = 1;
        options.Listen = NodeAddress.Loopback();
        options.Advertise = null;
        options.DataFolder = null;
        options.ReadyFile = null;
        options.TransportFactory = null;

        // A build machine has no key file.
        options.Security = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());
    }
}
