using Microsoft.Extensions.Configuration;

namespace NodeGroups;

/// <summary>Finds sections of node options that nothing reads because their names are misspelt. Each instance would
/// otherwise start alone, with the default settings.</summary>
/// <param name="all">The application's configuration.</param>
/// <param name="read">The paths of the sections that are read, and so are not misspelt.</param>
internal sealed class MisspeltSections(IConfiguration all, IReadOnlyCollection<string> read)
{
    /// <summary>Returns the error for a section that was passed to <c>AddNodeGroups</c>; null if there is
    /// none.</summary>
    public string? Describe(IConfigurationSection wanted)
    {
        if (wanted.Exists())
        {
            return OptionsReader.IsDefaultSection(wanted) ? DescribeTypo(wanted) : null;
        }

        IEnumerable<string> candidates = FindUnreadSiblings(wanted)
            .Where(static sibling => sibling.GetChildren().Any(IsOption)).Select(static sibling => sibling.Path);
        return SettingNames.FindNearest(wanted.Key, candidates) is { } similar
            ? $"The configuration has no section {wanted.Path}. Did you mean {PrintableText.From(similar)}?"
            : null;
    }

    /// <summary>Returns the error for a section that differs from <c>NodeGroups</c> by one typo; null if there is
    /// none.</summary>
    /// <remarks>The right section may exist as well, for example through one environment variable. So this rule is
    /// strict: a name that only adds to the right name, as a disabled copy does, is not a typo.</remarks>
    public string? DescribeTypo(IConfigurationSection wanted)
    {
        IConfigurationSection? typo = FindUnreadSiblings(wanted).FirstOrDefault(sibling =>
            !sibling.Key.Contains(wanted.Key, StringComparison.OrdinalIgnoreCase)
            && SettingNames.CountEdits(sibling.Key.ToUpperInvariant(), wanted.Key.ToUpperInvariant()) == 1
            && sibling.GetChildren().Any() && sibling.GetChildren().All(IsOption));
        return typo is null
            ? null
            : $"The node does not read the configuration section {PrintableText.From(typo.Path)}. Did you mean "
                + $"{wanted.Path}?";
    }

    private static bool IsOption(IConfigurationSection setting) => OptionsReader.IsOptionOrSection(setting.Key);

    private IEnumerable<IConfigurationSection> FindUnreadSiblings(IConfigurationSection wanted)
    {
        IConfiguration parent = ConfigurationPath.GetParentPath(wanted.Path) is { } path ? all.GetSection(path) : all;
        return parent.GetChildren().Where(sibling => !read.Contains(sibling.Path, StringComparer.OrdinalIgnoreCase));
    }
}
