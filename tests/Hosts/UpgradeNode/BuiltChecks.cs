namespace NodeGroups.UpgradeHost;

/// <summary>Lists the checks with which this program was built.</summary>
/// <remarks>The project file chooses them by paths in the library's tree, and a path can move. A released name cannot,
/// so the list is compared with the options that the library has.</remarks>
internal static class BuiltChecks
{
    /// <exception cref="InvalidOperationException">The build has left out a check that the library can run.</exception>
    public static string[] List()
    {
#if CAPABILITIES
        string[] built = Enum.GetNames<Capability>();
#else
        string[] built = [];
#endif
        Require(built, "DataFolder", cameWithOption: "DataFolder");
        Require(built, "SeedsFolder", cameWithOption: "SeedsFolder");
        Require(built, "DistributedCache", cameWithOption: "SeedsFolder");
        return built;
    }

    private static void Require(string[] built, string capability, string cameWithOption)
    {
        if (typeof(NodeOptions).GetProperty(cameWithOption) is not null && !built.Contains(capability))
        {
            throw new InvalidOperationException(
                $"The library has {capability}, but its check was not built. Correct UpgradeNode.csproj.");
        }
    }
}
