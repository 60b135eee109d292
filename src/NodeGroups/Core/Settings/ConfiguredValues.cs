using Microsoft.Extensions.Configuration;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Adds the configuration path and value to the validation errors of <see cref="NodeOptions"/>. The validation
/// rules do not know where a value came from, so this class looks up each rule's settings.</summary>
/// <param name="section">The section with the options.</param>
/// <param name="problems">The problems that the options had right after the section was read. Any later problem was
/// caused by code, not by configuration.</param>
/// <param name="before">The object for a section that was read earlier, which describes the remaining problems; null
/// for none.</param>
internal sealed class ConfiguredValues(
    IConfiguration section, IReadOnlyCollection<SettingRule> problems, ConfiguredValues? before)
{
    /// <summary>Adds path and value to the problems that concern a setting of the configuration.</summary>
    /// <param name="broken">The rules that the options break.</param>
    /// <returns>The problems, except those that merely follow from another problem's invalid setting.</returns>
    public IReadOnlyList<string> Describe(IReadOnlyList<SettingRule> broken)
    {
        HashSet<string?> invalid = [.. broken.Where(IsOwnSettingConfigured).Select(FindPath)];
        List<string> described = [];
        List<SettingRule> others = [];
        foreach (SettingRule rule in broken)
        {
            if (FindPath(rule) is not { } path)
            {
                others.Add(rule);
            }
            else if (IsOwnSettingConfigured(rule) || !invalid.Contains(path))
            {
                described.Add(Describe(section.GetSection(path), rule.Problem));
            }
        }

        return [.. described, .. before?.Describe(others) ?? others.Select(static rule => rule.Text)];
    }

    /// <summary>Adds path and value to a problem of one option, if the option's value came from
    /// configuration.</summary>
    public string Describe(string problem, string option, string value) =>
        section.GetSection(option) is { Value: { } text } setting && text.Trim() == value ? Describe(setting, problem)
            : before?.Describe(problem, option, value) ?? problem;

    private static string Describe(IConfigurationSection setting, string rule) =>
        string.IsNullOrWhiteSpace(setting.Value) || ClusterKey.IsIn(setting.Value)
            ? $"{setting.Path}: {rule}"
            : $"{setting.Path}: '{setting.Value.Trim()}' is not valid: {rule}";

    /// <summary>Returns whether the configuration has set the setting that a rule restricts.</summary>
    private bool IsOwnSettingConfigured(SettingRule rule) =>
        FindPath(rule) is { } path && path == rule.Paths.FirstOrDefault();

    /// <summary>Returns the path of the rule's first configured setting, or else of its section. Returns null if the
    /// configuration has neither, or if code has broken the rule later.</summary>
    private string? FindPath(SettingRule rule)
    {
        if (!problems.Any(known => known.Text == rule.Text))
        {
            return null;
        }

        string part = ConfigurationPath.Combine(rule.Sections);
        return rule.Paths.FirstOrDefault(path => !string.IsNullOrWhiteSpace(section[path]))
            ?? (part.Length > 0 && section.GetSection(part).Exists() ? part : null);
    }
}
