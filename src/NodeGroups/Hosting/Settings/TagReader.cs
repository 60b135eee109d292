using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Reads the tags of a node from a configuration, where each is a setting with the tag's name.</summary>
internal static class TagReader
{
    /// <summary>Sets the tags that a section has. Others stay as they are.</summary>
    public static void Read(IConfigurationSection section, IDictionary<string, string> tags, List<string> problems)
    {
        problems.AddRange(
            SettingNames.DescribeValue(section, $"have a setting for each tag, such as {section.Key}:role"));
        ReadBelow(section, string.Empty);

        // A tag's name can contain colons, which the configuration treats as nested sections.
        void ReadBelow(IConfigurationSection part, string prefix)
        {
            foreach (IConfigurationSection child in part.GetChildren())
            {
                if (ClusterKey.IsIn(child.Value))
                {
                    problems.Add(
                        $"{child.Path} contains a cluster key. Remove it, because tags are visible to every member.");
                }
                else if (child.Value?.Trim() is { Length: > 0 } value)
                {
                    tags[prefix + child.Key] = value;
                }

                ReadBelow(child, $"{prefix}{child.Key}:");
            }
        }
    }
}
