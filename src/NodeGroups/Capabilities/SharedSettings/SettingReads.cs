namespace NodeGroups.Values;

/// <summary>The configuration paths that one options type, or the feature flags, read while a tool previews the effect
/// of a shared setting. They reveal settings that nothing reads. Not thread-safe.</summary>
internal sealed class SettingReads
{
    /// <summary>Gets the paths whose text was read.</summary>
    public HashSet<string> Texts { get; } = new(SettingPath.Comparer);

    /// <summary>Gets the paths whose children were listed.</summary>
    public HashSet<string> Sections { get; } = new(SettingPath.Comparer);

    /// <summary>Gets or sets whether the reader merges the flags of all sources itself. See
    /// <see cref="FlagCompletion"/>.</summary>
    public bool MergesById { get; set; }
}
