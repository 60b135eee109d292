using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Reads seed nodes from configuration. A list adds to the existing seed nodes, whereas a single delimited
/// string replaces them.</summary>
internal static class ConfiguredSeeds
{
    private static readonly char[] s_separators = [',', ';', ' ', '\t', '\r', '\n'];

    public static IList<NodeAddress> AddTo(IList<NodeAddress> seeds, IConfigurationSection section)
    {
        List<NodeAddress> read = [.. Read(section).Select(seed => seed.Address).OfType<NodeAddress>()];
        return string.IsNullOrWhiteSpace(section.Value) ? [.. seeds.Union(read)] : read;
    }

    /// <summary>Describes each entry that is not a valid address, with its configuration path.</summary>
    public static IEnumerable<string> FindProblems(IConfigurationSection section) =>
    [
        .. section.GetChildren().SelectMany(SettingNames.DescribeSection),
        .. Read(section).Where(seed => seed.Address is null)
            .Select(seed => ClusterKey.IsIn(seed.Text) ? $"{seed.Path} contains a cluster key instead of an address."
                : SettingText.FindAddress(seed.Text) is not null
                ? $"{seed.Path}: '{seed.Text}' must have a host that other nodes can reach, and a port above 0."
                : $"{seed.Path}: '{PrintableText.From(seed.Text)}' is not a valid address. "
                    + "Use host:port, for example 10.0.0.5:7400."),
    ];

    /// <summary>Splits a delimited string into addresses.</summary>
    public static string[] Split(string text) =>
        text.Split(s_separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static IEnumerable<(string Path, string Text, NodeAddress? Address)> Read(IConfigurationSection section)
    {
        IEnumerable<IConfigurationSection> places =
            string.IsNullOrWhiteSpace(section.Value) ? section.GetChildren() : [section];
        return
            from place in places
            from text in Split(place.Value ?? string.Empty)
            select (place.Path, text, SettingText.FindSeed(text));
    }
}
