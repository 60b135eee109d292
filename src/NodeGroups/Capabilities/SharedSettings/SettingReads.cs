namespace NodeGroups.Values;

/// <summary>The configuration paths that one options type, or the feature flags, read while a tool previews the effect
/// of a shared setting. They reveal settings that nothing reads. Not thread-safe.</summary>
internal sealed class SettingReads
{
    /// <summary>Gets the paths whose text was read.</summary>
    public HashSet<string> Texts { get; } = new(SettingPath.Comparer);

    /// <summary>Gets the paths whose children were listed.</summary>
    public HashSet<string> Sections { get; } = new(SettingPath.Comparer);

    /// <summary>Gets or sets the flags that were read, as completed by <see cref="FlagCompletion"/>; null if the
    /// reader does not merge the sources itself.</summary>
    public IReadOnlyDictionary<string, string?>? WholeFlags { get; set; }
}
