namespace NodeGroups.Processes;

/// <summary>Records whether this program can run as a child node, and defines the argument that starts it as
/// one.</summary>
internal static class HostProgram
{
    /// <summary>The argument that makes a host communicate with its parent over the standard streams.</summary>
    public const string SpawnedSwitch = "--spawned";

    /// <summary>Gets or sets whether this program's Main has shown that it starts a host.</summary>
    public static bool IsThisProgram { get; set; }
}
