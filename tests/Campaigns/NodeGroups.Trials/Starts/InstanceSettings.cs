using System.Diagnostics;

namespace NodeGroups.Trials;

/// <summary>The settings of one process of <c>tests/Hosts/JobApp</c>. Null leaves a setting at its default.</summary>
/// <param name="Program">The path of JobApp.dll, which decides the version.</param>
internal sealed record InstanceSettings(string Program)
{
    /// <summary>Gets the number of its container, which has its own network and host name.</summary>
    public int Container { get; init; }

    public string? Listen { get; init; }

    public string? Seeds { get; init; }

    public string? SeedsFolder { get; init; }

    public string? ClusterId { get; init; }

    /// <summary>Gets the cluster keys, one per line.</summary>
    public string? Key { get; init; }

    public bool AllowsInsecurePeers { get; init; }

    public TimeSpan? JoinTimeout { get; init; }

    public TimeSpan? RejoinInterval { get; init; }

    /// <summary>Gets the URL of a web server that runs instead of the node.</summary>
    public string? WebServer { get; init; }

    /// <summary>Describes a process with these settings and the host name of its container.</summary>
    public ProcessStartInfo Prepare()
    {
        string[] mode = WebServer is null ? [] : ["--WebServer", WebServer];
        string[] renaming = ["--uts", "sh", "-c", "hostname \"$0\" && exec \"$@\"", $"container-{Container}"];
        string[] command = ["dotnet", Program, .. mode, .. RecipeInstance.LogArguments];
        ProcessStartInfo start = new("unshare", [.. renaming, .. command])
        {
            // A host watches all files below its working directory.
            WorkingDirectory = Path.GetDirectoryName(Program),
        };
        Set("NodeGroups__Listen", Listen);
        Set("NodeGroups__Seeds", Seeds);
        Set("NodeGroups__SeedsFolder", SeedsFolder);
        Set("NodeGroups__ClusterId", ClusterId);
        Set("NodeGroups__JoinTimeout", JoinTimeout?.ToString());
        Set("NodeGroups__Membership__RejoinInterval", RejoinInterval?.ToString());
        Set("NODEGROUPS_KEY", Key);
        Set("NODEGROUPS_ALLOW_INSECURE_PEERS", AllowsInsecurePeers ? "true" : null);

        // Otherwise, each killed process leaves its diagnostic socket in the temporary folder.
        Set("DOTNET_EnableDiagnostics", "0");
        return start;

        void Set(string variable, string? value) => start.Environment[variable] = value;
    }
}
