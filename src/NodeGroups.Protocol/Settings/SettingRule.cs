namespace NodeGroups.Protocol;

/// <summary>A validation rule, with its result and the settings that it concerns.</summary>
/// <param name="Holds">Whether the values satisfy the rule.</param>
/// <param name="Problem">The error message for values that do not.</param>
/// <param name="Settings">The setting that the rule restricts, followed by those that it is compared with. Each is a
/// name in the rule's own section, or a full path such as <c>Transport:FrameBytes</c>. A rule that only code can break
/// needs none.</param>
internal sealed record SettingRule(bool Holds, string Problem, params string[] Settings)
{
    /// <summary>Gets the names of the nested options that contain the rule, outermost first.</summary>
    public string[] Sections { get; private init; } = [];

    /// <summary>Gets the error message with its sections, such as <c>Gossip: Large: ChunkBytes must...</c>.</summary>
    public string Text => string.Join(": ", [.. Sections, Problem]);

    /// <summary>Gets the full path of each of the <see cref="Settings"/>.</summary>
    public IEnumerable<string> Paths => Settings.Select(
        name => name.Contains(':', StringComparison.Ordinal) ? name : string.Join(':', [.. Sections, name]));

    /// <summary>Returns the rules that do not hold.</summary>
    public static SettingRule[] FindBroken(params SettingRule[] rules) => [.. rules.Where(static rule => !rule.Holds)];

    /// <summary>Returns this rule as a rule of the enclosing options, which have it in the given section.</summary>
    public SettingRule In(string section) => this with { Sections = [section, .. Sections] };
}
