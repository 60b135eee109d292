namespace NodeGroups.Processes;

/// <summary>The kinds of value that a setting of the stand-alone host can have.</summary>
internal enum HostSettingKind
{
    /// <summary>A single value, which replaces an earlier value.</summary>
    Text,

    /// <summary>A Boolean whose argument takes no value.</summary>
    Flag,

    /// <summary>A list. Each repetition of the argument adds a value.</summary>
    List,

    /// <summary>A file to read. A relative path in a configuration file is tried in that file's folder first.</summary>
    File,

    /// <summary>
    /// A folder to write to. In a configuration file, a relative path starts from that file's folder.
    /// </summary>
    Folder,
}

/// <summary>Declares a setting of the stand-alone host.</summary>
/// <param name="Name">Its name in the configuration.</param>
/// <param name="Syntax">Its command-line argument, with a placeholder for the value; null if it has no
/// argument.</param>
/// <param name="Option">The node option whose environment variables also set it; null for none.</param>
/// <param name="Kind">The kind of its value.</param>
internal sealed record HostSetting(
    string Name, string? Syntax, string? Option = null, HostSettingKind Kind = HostSettingKind.Text)
{
    public string? Argument { get; } = Syntax?.Split(' ')[0];

    public string Help { get; init; } = string.Empty;

    /// <summary>Gets the rule that errors quote, such as "must be true or false".</summary>
    public required string Rule { get; init; }

    public required Action<HostSettings, string> Read { get; init; }
}
