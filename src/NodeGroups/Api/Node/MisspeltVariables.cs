using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Detects misspelt NodeGroups environment variables, and suggests the right names. Its messages never quote a
/// value, which could be a cluster key.</summary>
internal static class MisspeltVariables
{
    /// <summary>The variable that names the node to which the CLI connects.</summary>
    public const string NodeVariable = "NODEGROUPS_NODE";

    private const string Prefix = "NODEGROUPS";

    /// <summary>The variables that every node reads, even a node started by <see cref="Node.StartAsync"/>.</summary>
    private static readonly string[] s_ofEveryNode =
        [SecurityChoice.KeyVariable, SecurityChoice.KeyFileVariable, SecurityChoice.AllowInsecurePeersVariable];

    /// <summary>Returns the names of this process's variables that may be meant for the library.</summary>
    public static IEnumerable<string> FindNames() =>
        Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(static name => HasLibraryName(name) || RemoveDotNetPrefix(name) is not null)
            .Order(StringComparer.Ordinal);

    /// <summary>Returns whether a variable starts with the library's name, in which one letter may be wrong.</summary>
    public static bool HasLibraryName(string name) => FindSetting(name) is not null;

    /// <summary>Returns the name of a variable such as <c>DOTNET_NodeGroups__Name</c> without its .NET prefix; null for
    /// any other variable.</summary>
    public static string? RemoveDotNetPrefix(string name) =>
        name.Split('_', 2) is ["DOTNET" or "ASPNETCORE", string rest]
        && rest.StartsWith($"{Prefix}__", StringComparison.OrdinalIgnoreCase)
            ? PrintableText.From(rest)
            : null;

    /// <summary>Returns the warning that suggests the intended variable.</summary>
    public static string Suggest(string name, string meant) =>
        $"The environment variable {PrintableText.From(name)} has no effect. Did you mean {meant}?";

    /// <summary>Returns a sentence for each near miss of a variable that every node reads.</summary>
    public static IEnumerable<string> DescribeForEveryNode() => FindNames()
        .Where(static name => !name.StartsWith($"{Prefix}__", StringComparison.OrdinalIgnoreCase))
        .Select(static name => Describe(
            name, Environment.GetEnvironmentVariable, s_ofEveryNode.Select(static one => (FindSetting(one)!, one))))
        .OfType<string>();

    /// <summary>Returns a sentence if a variable is a near miss; null if it is right, or meant for something
    /// else.</summary>
    /// <param name="name">The variable.</param>
    /// <param name="read">Reads a variable.</param>
    /// <param name="known">The known spellings of settings, each with the variable to suggest. The first wins a
    /// tie.</param>
    public static string? Describe(
        string name, Func<string, string?> read, IEnumerable<(string Word, string Variable)> known)
    {
        if (read(name) is not { } value || string.IsNullOrWhiteSpace(value) || IsForOthers(name, value)
            || FindSetting(name) is not { } setting)
        {
            return null;
        }

        (string Word, string Variable)[] all = [.. known];
        string? word = SettingNames.FindNearest(setting, all.Select(static one => one.Word));
        string? meant = word is null ? null : all.First(one => one.Word == word).Variable;

        // On Windows, the case of a variable does not matter.
        return meant is null || (meant.Equals(name, StringComparison.OrdinalIgnoreCase) && read(meant) == value)
            ? null
            : Suggest(name, meant);
    }

    /// <summary>Returns the letters that follow the library's name, which may have one typo; null if the variable does
    /// not start with that name.</summary>
    private static string? FindSetting(string name)
    {
        string letters = string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();
        if (letters.Length < Prefix.Length || letters[0] != Prefix[0])
        {
            return null;
        }

        // The library's name must end at a separator. Otherwise NODEGROUP_SEEDS would be split into NODEGROUPS and
        // EEDS.
        for (int end = Prefix.Length - 1; end < Math.Min(name.Length, Prefix.Length + 3); end++)
        {
            string start = string.Concat(name[..end].Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();
            if (!char.IsAsciiLetterOrDigit(name[end]) && SettingNames.CountEdits(start, Prefix) <= 1)
            {
                return letters[start.Length..];
            }
        }

        return letters.StartsWith(Prefix, StringComparison.Ordinal) ? letters[Prefix.Length..] : null;
    }

    /// <summary>Returns whether a variable has another purpose. Kubernetes adds variables for each service, which may
    /// be named <c>nodegroups</c> or <c>nodegroups-seeds</c>. A numeric NODEGROUPS_SEED is the simulator's random
    /// seed.</summary>
    private static bool IsForOthers(string name, string value) =>
        name == NodeVariable
        || name.Contains("_SERVICE_", StringComparison.Ordinal)
        || name.Contains("_PORT_", StringComparison.Ordinal)
        || (name.EndsWith("_PORT", StringComparison.Ordinal) && value.Contains("://", StringComparison.Ordinal))
        || (name == "NODEGROUPS_SEED" && value.All(char.IsAsciiDigit));
}
