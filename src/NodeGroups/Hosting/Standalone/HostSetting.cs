namespace NodeGroups.Processes;

/// <summary>How the texts of a <see cref="HostSetting"/> are given.</summary>
internal enum HostSettingKind
{
    /// <summary>One text, which replaces an earlier one.</summary>
    Text,

    /// <summary>Its argument has no value.</summary>
    Flag,

    /// <summary>Its argument can be repeated, and each text adds to the earlier ones.</summary>
    List,

    /// <summary>A file to read, which may lie beside the configuration.</summary>
    File,

    /// <summary>A folder to write to. In a configuration, a relative path starts from that one's folder.</summary>
    Folder,
}

/// <summary>Declares a setting of the stand-alone host.</summary>
/// <param name="Name">Its name in the configuration.</param>
/// <param name="Syntax">Its argument with a word for the value; null if it has none.</param>
/// <param name="Option">The option of an application, whose variables set it, too; null for none.</param>
/// <param name="Kind">How its texts are given.</param>
internal sealed record HostSetting(
    string Name, string? Syntax, string? Option = null, HostSettingKind Kind = HostSettingKind.Text)
{
    public string? Argument { get; } = Syntax?.Split(' ')[0];

    public string Help { get; init; } = string.Empty;

    /// <summary>Gets what a text must be, for errors.</summary>
    public required string Rule { get; init; }

    public required Action<HostSettings, string> Read { get; init; }
}
