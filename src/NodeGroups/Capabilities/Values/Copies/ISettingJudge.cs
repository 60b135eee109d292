namespace NodeGroups.Values;

/// <summary>An application that shares sections of its configuration, as the methods for tools see it.</summary>
internal interface ISettingJudge
{
    /// <summary>The map of <c>all</c> that has the shared settings.</summary>
    const string Map = EntryKey.SettingsMap;

    SettingSummary Summarize();

    /// <summary>Returns what a value would do, or a removal if it is null. Nothing is written.</summary>
    Task<SettingEffect> PreviewAsync(string key, byte[]? value, CancellationToken cancellationToken);

    /// <summary>Waits until the application has dealt with a key's present entry, and returns why it does not apply;
    /// null if it does.</summary>
    Task<string?> ExplainAsync(string key, CancellationToken cancellationToken);
}

/// <summary>The sections that an application shares, and the writes that it leaves out.</summary>
internal sealed record SettingSummary(string[] Sections, RefusedSetting[] Refused)
{
    /// <summary>Returns whether a key's value can have paths within the sections.</summary>
    public bool Concerns(string key) => Sections.OfType<string>()
        .Any(section => SettingPath.IsWithin(key, section) || SettingPath.IsWithin(section, key));
}

/// <summary>A write that an application leaves out, named by its key and the time of its stamp.</summary>
internal sealed record RefusedSetting(string Key, DateTimeOffset Time, string Reason);

/// <summary>What a write does to an application's settings.</summary>
/// <param name="Problem">Why the write, or a part of it, does not apply; null if it does.</param>
/// <param name="Paths">The paths that it names or changes.</param>
/// <param name="Warnings">Sentences about what is likely to be a mistake.</param>
/// <param name="OmittedPaths">The number of paths beyond <paramref name="Paths"/>.</param>
/// <param name="Member">The name of the member whose application this is; null if none has answered.</param>
internal sealed record SettingEffect(
    string? Problem, PathEffect[] Paths, string[] Warnings, int OmittedPaths = 0, string? Member = null);

/// <summary>The effective text of a path before and after a write.</summary>
/// <param name="Path">The path.</param>
/// <param name="Before">The text before; null for none.</param>
/// <param name="After">The text after; null for none.</param>
/// <param name="IsNew">Whether no source had the path before.</param>
/// <param name="Meaning">What options make of the new text, if people could read it otherwise.</param>
internal sealed record PathEffect(string Path, string? Before, string? After, bool IsNew, string? Meaning);
