using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>Validates the names, number and size of the tags that an application gives its node.</summary>
internal static class TagRules
{
    public const int CountLimit = 32;
    public const int BytesLimit = 1024;

    /// <summary>The tag of a node with a data folder. It does not count for the limits.</summary>
    public const string Stores = "nodegroups.stores";

    /// <summary>The tag of a node with a zone. It does not count for the limits.</summary>
    public const string Zone = Member.ZoneTag;

    /// <summary>Describes the first rule that the tags break; null if they are valid.</summary>
    public static string? FindProblem(ICollection<KeyValuePair<string, string>> tags)
    {
        long bytes = 0;
        foreach ((string name, string value) in tags)
        {
            if (FindProblem(name) is { } problem)
            {
                return problem;
            }

            if (value is null || Utf8Text.CountBytes(value) < 0)
            {
                return $"Tags must have string values, but the value of '{name}' is null or not valid Unicode.";
            }

            bytes += name.Length + Encoding.UTF8.GetByteCount(value);
        }

        return tags.Count > CountLimit ? $"Tags are limited to {CountLimit} per node, but there would be {tags.Count}."
            : bytes > BytesLimit ? $"Tags are limited to {BytesLimit} bytes in total, but they would take {bytes}."
            : null;
    }

    /// <summary>Describes the rule that a tag's name breaks; null if it is valid.</summary>
    public static string? FindProblem(string name) =>
        !NameRules.IsValid(name) ? $"Tags must have names of {NodeOptionsValidator.NameRule}."
        : ReservedNames.Contains(name)
            ? $"Tags that begin with '{ReservedNames.Prefix}' are reserved for NodeGroups. Rename the tag '{name}'."
        : null;
}
