using Microsoft.Extensions.Configuration;

namespace NodeGroups;

/// <summary>Adds the configuration path and value to the validation errors of <see cref="NodeOptions"/>. The validation
/// rules do not know where a value came from, so this class finds the setting by the names in the error's
/// text.</summary>
/// <param name="section">The section with the options.</param>
/// <param name="problems">The problems that the options had right after the section was read. Any later problem was
/// caused by code, not by configuration.</param>
/// <param name="before">The object for a section that was read earlier, which describes the remaining problems; null
/// for none.</param>
internal sealed class ConfiguredValues(
    IConfiguration section, IReadOnlyCollection<string> problems, ConfiguredValues? before)
{
    private static readonly char[] s_punctuation = ['.', ',', ';', ':'];

    /// <summary>Adds path and value to the problems that name a setting of the configuration.</summary>
    /// <param name="found">Problems such as <c>Gossip: Large: ChunkBytes must...</c>. The prefixes name nested options,
    /// and the rest names settings at that level or above.</param>
    /// <returns>The problems, except those that merely follow from another problem's invalid setting.</returns>
    public IReadOnlyList<string> Describe(IReadOnlyList<string> found)
    {
        (string Problem, string Rule, IConfigurationSection? Setting)[] all = [.. found.Select(Locate)];
        HashSet<string> wrong = [.. all.Where(static one => IsAbout(one.Rule, one.Setting))
            .Select(static one => one.Setting!.Path)];
        string[] others = [.. all.Where(static one => one.Setting is null).Select(static one => one.Problem)];
        return
        [
            .. all.Where(one => one.Setting is { } setting
                    && (IsAbout(one.Rule, setting) || !wrong.Contains(setting.Path)))
                .Select(static one => Describe(one.Setting!, one.Rule)),
            .. before?.Describe(others) ?? others,
        ];
    }

    /// <summary>Adds path and value to a problem of one option, if the option's value came from
    /// configuration.</summary>
    public string Describe(string problem, string option, string value) =>
        section.GetSection(option) is { Value: { } text } setting && text.Trim() == value ? Describe(setting, problem)
            : before?.Describe(problem, option, value) ?? problem;

    private static string Describe(IConfigurationSection setting, string rule) =>
        string.IsNullOrWhiteSpace(setting.Value) ? $"{setting.Path}: {rule}"
            : $"{setting.Path}: '{setting.Value.Trim()}' is not valid: {rule}";

    /// <summary>Returns whether a rule's text starts with the name of the setting.</summary>
    private static bool IsAbout(string rule, IConfigurationSection? setting) =>
        setting is not null && rule.StartsWith(setting.Key, StringComparison.OrdinalIgnoreCase);

    private (string Problem, string Rule, IConfigurationSection? Setting) Locate(string problem)
    {
        string[] pieces = problem.Split(": ");
        string[] parts = [.. pieces.TakeWhile(static piece => piece.All(char.IsAsciiLetter))];
        string rule = string.Join(": ", pieces[parts.Length..]);
        IConfigurationSection part = section.GetSection(string.Join(':', parts));
        return (problem, rule, !problems.Contains(problem) ? null
            : Find(parts, rule) ?? (parts.Length > 0 && part.Exists() ? part : null));
    }

    private IConfigurationSection? Find(string[] parts, string rule)
    {
        foreach (string word in rule.Split(' ').Select(static word => word.Trim(s_punctuation)))
        {
            string name = word.Replace('.', ':');
            for (int depth = parts.Length; depth >= 0 && name.Length > 0 && char.IsAsciiLetterUpper(name[0]); depth--)
            {
                IConfigurationSection setting = section.GetSection(string.Join(':', [.. parts[..depth], name]));
                if (!string.IsNullOrWhiteSpace(setting.Value))
                {
                    return setting;
                }
            }
        }

        return null;
    }
}
