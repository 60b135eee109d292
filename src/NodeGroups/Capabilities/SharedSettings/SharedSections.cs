using Microsoft.Extensions.Configuration;

namespace NodeGroups.Values;

/// <summary>The sections of the configuration that members may change. Without this limit, any member could replace
/// connection strings.</summary>
internal sealed class SharedSections
{
    private const string NodeSection = "NodeGroups";

    private readonly List<string> _sections = [];

    public IReadOnlyList<string> Names => _sections;

    /// <exception cref="ArgumentException">There is no section, or one cannot be shared.</exception>
    public static void ThrowIfInvalid(string[] sections)
    {
        ArgumentNullException.ThrowIfNull(sections);
        if (sections.Length == 0)
        {
            throw new ArgumentException(
                "Name at least one section that members may change, such as \"FeatureManagement\".", nameof(sections));
        }

        foreach (string? section in sections)
        {
            if (section is null || section.Split(':').Any(static part => part.Length == 0 || part != part.Trim()))
            {
                throw new ArgumentException(
                    $"'{PrintableText.From(section ?? "")}' is not a valid section name. Use a path such as "
                    + "\"Limits\" or \"Shop:Limits\".",
                    nameof(sections));
            }

            if (SettingPath.IsWithin(section, NodeSection))
            {
                throw new ArgumentException(
                    $"The section '{NodeSection}' cannot be shared, because the node needs its options before it can "
                    + "get shared values.",
                    nameof(sections));
            }
        }
    }

    public void Add(string[] sections) => _sections.AddRange(sections);

    public bool Contains(string path) => _sections.Exists(section => SettingPath.IsWithin(path, section));

    /// <summary>Returns the paths that a configuration has within these sections, with their texts.</summary>
    public Dictionary<string, string?> ReadFrom(IConfiguration configuration) => _sections
        .Select(configuration.GetSection)
        .Where(static section => section.Exists())
        .SelectMany(static section => section.AsEnumerable())
        .DistinctBy(static path => path.Key, SettingPath.Comparer)
        .ToDictionary(SettingPath.Comparer);

    public override string ToString() => string.Join(", ", _sections);
}
