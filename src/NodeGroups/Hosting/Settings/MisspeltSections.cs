using Microsoft.Extensions.Configuration;

namespace NodeGroups;

/// <summary>Finds sections of node options that nothing reads because their names are misspelt. Each instance would
/// otherwise start alone, with the default settings.</summary>
/// <remarks>A finding fails the startup, so both the name and the content must point to the node.</remarks>
/// <param name="all">The application's configuration.</param>
/// <param name="read">The paths of the sections that are read, and so are not misspelt.</param>
internal sealed class MisspeltSections(IConfiguration all, IReadOnlyCollection<string> read)
{
    private const int MostEdits = 2;

    /// <summary>The options that other sections are unlikely to have, in contrast to <c>Name</c>.</summary>
    private static readonly string[] s_distinctive = ["Seeds", "SeedsFile", "SeedsFolder", "Listen", "Advertise"];

    /// <summary>Returns the error for a section that the node is meant to read; null if there is none.</summary>
    public string? Describe(IConfigurationSection wanted)
    {
        IConfiguration parent = ConfigurationPath.GetParentPath(wanted.Path) is { } path ? all.GetSection(path) : all;
        IEnumerable<IConfigurationSection> similar = parent.GetChildren()
            .Where(sibling => !read.Contains(sibling.Path, StringComparer.OrdinalIgnoreCase))
            .Where(sibling => IsTypo(sibling, wanted));
        if (!wanted.Exists())
        {
            return similar.FirstOrDefault(HasOption) is { } meant
                ? $"The configuration has no section {wanted.Path}. Did you mean {PrintableText.From(meant.Path)}?"
                : null;
        }

        // One environment variable is enough for the right section to exist. But a program with its own names, such as
        // Node1 and Node2, may choose between similar sections.
        return OptionsReader.IsDefaultSection(wanted) && similar.FirstOrDefault(IsClearlyForNode) is { } typo
            ? $"The node does not read the configuration section {PrintableText.From(typo.Path)}. Did you mean "
                + $"{wanted.Path}?"
            : null;
    }

    /// <summary>Returns whether two names differ by a typo. A name that only adds to the right name, as that of a
    /// disabled copy does, is none.</summary>
    private static bool IsTypo(IConfigurationSection sibling, IConfigurationSection wanted)
    {
        (string name, string right) = (sibling.Key.ToUpperInvariant(), wanted.Key.ToUpperInvariant());
        bool isCopy = name.Contains(right, StringComparison.Ordinal) && !OptionsReader.IsDefaultSection(sibling);
        return name != right && !isCopy && name.FirstOrDefault() == right.FirstOrDefault()
            && SettingNames.CountEdits(name, right) <= Math.Min(MostEdits, right.Length / 3);
    }

    private static bool IsClearlyForNode(IConfigurationSection section)
    {
        IConfigurationSection[] settings = [.. section.GetChildren()];
        return settings.Any(static setting => s_distinctive.Contains(setting.Key, StringComparer.OrdinalIgnoreCase))
            || (HasOption(section) && settings.All(IsOption));
    }

    /// <remarks>Any section can have a <c>Name</c>, so that counts only in the section that the manual uses.</remarks>
    private static bool HasOption(IConfigurationSection section) =>
        section.GetChildren().Any(setting => IsOption(setting)
        && (OptionsReader.IsDefaultSection(section)
            || !setting.Key.Equals("Name", StringComparison.OrdinalIgnoreCase)));

    private static bool IsOption(IConfigurationSection setting) => OptionsReader.IsOptionOrSection(setting.Key);
}
