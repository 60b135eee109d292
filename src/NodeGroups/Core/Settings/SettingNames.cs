using Microsoft.Extensions.Configuration;

namespace NodeGroups;

/// <summary>Creates the messages for structural mistakes in configuration: an unknown setting, a value instead of a
/// section, or the reverse. They never quote a value, which could be a cluster key.</summary>
internal static class SettingNames
{
    /// <summary>Describes a setting that does not exist.</summary>
    /// <param name="setting">The setting.</param>
    /// <param name="known">The valid settings of the same section.</param>
    /// <param name="elsewhere">The paths of settings in related sections, which may also be suggested.</param>
    public static string DescribeUnknown(
        IConfigurationSection setting, IReadOnlyCollection<string> known, params IEnumerable<string> elsewhere)
    {
        string parent = setting.Path[..^setting.Key.Length];
        return FindNearest(setting.Key, [.. known, .. elsewhere]) is { } nearest
            ? $"{setting.Path} is not a setting. Did you mean {parent}{nearest}?"
            : $"{setting.Path} is not a setting. Valid settings are: {string.Join(", ", known)}.";
    }

    /// <summary>Describes a value that was given instead of a section or list. An empty value is allowed, because empty
    /// sections and unset environment variables look like that.</summary>
    /// <param name="section">The section or list.</param>
    /// <param name="need">What it must be or have, as part of a sentence.</param>
    public static IEnumerable<string> DescribeValue(IConfigurationSection section, string need) =>
        string.IsNullOrWhiteSpace(section.Value) ? [] : [$"{section.Path} must {need}, not a single value."];

    /// <inheritdoc cref="DescribeValue(IConfigurationSection, string)"/>
    /// <param name="section">The section.</param>
    /// <param name="known">The names of its settings.</param>
    public static IEnumerable<string> DescribeValue(IConfigurationSection section, IEnumerable<string> known) =>
        DescribeValue(section, $"have settings ({string.Join(", ", known)})");

    /// <summary>Describes a section or list that was given instead of a value.</summary>
    public static IEnumerable<string> DescribeSection(IConfigurationSection setting) =>
        setting.GetChildren().FirstOrDefault(HasValue) is { } child
            ? [$"{setting.Path} must be a single value, but is a section or list that contains '{child.Key}'."]
            : [];

    /// <summary>Returns the name that was probably meant; null if none is similar.</summary>
    /// <param name="name">The name that does not exist.</param>
    /// <param name="known">The valid names or paths. Only the last segment of a path is compared.</param>
    public static string? FindNearest(string name, IEnumerable<string> known)
    {
        string wanted = Simplify(name);
        (string? nearest, int least) = (null, Math.Max(1, wanted.Length / 3) + 1);
        foreach (string one in known)
        {
            int distance = CountEdits(wanted, Simplify(one[(one.LastIndexOf(':') + 1)..]));
            (nearest, least) = distance < least ? (one, distance) : (nearest, least);
        }

        return nearest;
    }

    private static bool HasValue(IConfigurationSection section) =>
        !string.IsNullOrWhiteSpace(section.Value) || section.GetChildren().Any(HasValue);

    /// <summary>Removes differences in case, underscores and hyphens, which are common in environment
    /// variables.</summary>
    private static string Simplify(string name) =>
        name.Replace("_", null, StringComparison.Ordinal).Replace("-", null, StringComparison.Ordinal)
            .ToUpperInvariant();

    /// <summary>Returns the edit distance: the number of insertions, deletions, replacements and adjacent
    /// swaps.</summary>
    internal static int CountEdits(string from, string to)
    {
        int[,] edits = new int[from.Length + 1, to.Length + 1];
        for (int i = 0; i <= from.Length; i++)
        {
            for (int j = 0; j <= to.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    edits[i, j] = i + j;
                    continue;
                }

                int replaced = edits[i - 1, j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                edits[i, j] = Math.Min(replaced, Math.Min(edits[i - 1, j], edits[i, j - 1]) + 1);
                if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1])
                {
                    edits[i, j] = Math.Min(edits[i, j], edits[i - 2, j - 2] + 1);
                }
            }
        }

        return edits[from.Length, to.Length];
    }
}
