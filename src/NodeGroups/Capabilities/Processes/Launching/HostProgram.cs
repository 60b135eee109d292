namespace NodeGroups.Processes;

/// <summary>Whether and how a program becomes a child node.</summary>
internal static class HostProgram
{
    /// <summary>The argument with which a parent starts a host, to use its standard streams.</summary>
    public const string SpawnedSwitch = "--spawned";

    /// <summary>Gets or sets whether this program's Main has shown that it starts a host.</summary>
    public static bool IsThisProgram { get; set; }
}
