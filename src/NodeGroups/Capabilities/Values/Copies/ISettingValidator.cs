namespace NodeGroups.Values;

/// <summary>Lets tools query whether an application accepts a shared setting, and what effect the setting
/// has.</summary>
internal interface ISettingValidator
{
    /// <summary>The map of <c>all</c> that has the shared settings.</summary>
    const string Map = EntryKey.SettingsMap;

    SettingSummary Summarize();

    /// <summary>Returns the effect that a value would have, without writing it. Null stands for a removal.</summary>
    Task<SettingEffect> PreviewAsync(string key, byte[]? value, CancellationToken cancellationToken);

    /// <summary>Waits until the application has processed a key's current entry. Returns why the entry does not apply,
    /// or null if it does.</summary>
    Task<string?> ExplainAsync(string key, CancellationToken cancellationToken);
}

/// <summary>A node's reply to a query on behalf of a tool: the configuration sections that its application shares, and
/// the shared settings that it rejects.</summary>
internal sealed record SettingSummary(string[] Sections, RefusedSetting[] Refused)
{
    /// <summary>Returns whether a key is at, above or below a shared section.</summary>
    public bool Concerns(string key) => Sections.OfType<string>()
        .Any(section => SettingPath.IsWithin(key, section) || SettingPath.IsWithin(section, key));
}

/// <summary>Tells a tool why an application rejects a write of a shared setting. The key and time identify the
/// write.</summary>
internal sealed record RefusedSetting(string Key, DateTimeOffset Time, string Reason);

/// <summary>The effect that a write of a shared setting has on an application's configuration, as shown by
/// tools.</summary>
/// <param name="Problem">Why the write, or a part of it, does not apply; null if it does.</param>
/// <param name="Paths">The configuration paths that the write sets or changes.</param>
/// <param name="Warnings">Sentences about what is likely to be a mistake.</param>
/// <param name="OmittedPaths">The number of further paths, which were omitted to keep the reply small.</param>
/// <param name="Member">The name of the member that was asked to evaluate the write; null if none responded.</param>
internal sealed record SettingEffect(
    string? Problem, PathEffect[] Paths, string[] Warnings, int OmittedPaths = 0, string? Member = null);

/// <summary>The effective value of one configuration path before and after a write of a shared setting.</summary>
/// <param name="Path">The path.</param>
/// <param name="Before">The text before; null for none.</param>
/// <param name="After">The text after; null for none.</param>
/// <param name="IsNew">Whether no source had the path before.</param>
/// <param name="Meaning">How the options binder interprets the new text, if people could misread it.</param>
internal sealed record PathEffect(string Path, string? Before, string? After, bool IsNew, string? Meaning);
