using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>
/// Reads a stand-alone host's settings from environment variables. Variables override the configuration file, and
/// arguments override variables. A child node gets these settings from its parent instead.
/// </summary>
internal static class HostEnvironment
{
    private const string Listen = "NODEGROUPS_LISTEN";

    /// <summary>Maps each node option to the host's settings that set it.</summary>
    private static readonly Dictionary<string, string[]> s_settings = HostSettings.All
        .Where(static one => one.Option is not null)
        .GroupBy(static one => one.Option!, static one => one.Name)
        .ToDictionary(static names => names.Key, static names => names.ToArray());

    /// <summary>Arguments for which people expect a variable, although there is none.</summary>
    private static readonly (string Variable, string Argument)[] s_onlyArguments =
    [
        ("NODEGROUPS_CONFIG", "--config"), ("NODEGROUPS_CONFIG_FILE", "--config"),
        ("NODEGROUPS_GROUP", "--group"), ("NODEGROUPS_GROUPS", "--group"),
        ("NODEGROUPS_TAG", "--tag"), ("NODEGROUPS_TAGS", "--tag"),
        ("NODEGROUPS_START", "--start"), ("NODEGROUPS_STDIN", "--stdin"),
    ];

    /// <summary>Returns a warning for each variable that does not have the effect that it seems to have.</summary>
    public static IReadOnlyList<string> FindWarnings(NodeVariables variables) =>
    [
        .. variables.WarningsWithoutConfiguration,
        .. s_onlyArguments.Where(one => variables.ReadShort(one.Variable) is not null)
            .Select(static one => MisspeltVariables.Suggest(one.Variable, $"the argument {one.Argument}")),
    ];

    /// <summary>
    /// Adds the variables with a short spelling to the settings, and removes the settings that a long spelling
    /// overrides. Empty values are ignored.
    /// </summary>
    /// <param name="settings">The settings of the configuration.</param>
    /// <param name="typed">The settings that arguments give.</param>
    /// <param name="variables">The variables.</param>
    /// <returns>The long spellings that neither a short one nor an argument overrides.</returns>
    /// <exception cref="HostStartException">A variable contains a cluster key or an invalid address.</exception>
    public static IConfigurationSection Read(
        HostSettings settings, IReadOnlyCollection<string> typed, NodeVariables variables)
    {
        HashSet<string> overridden = new(
            s_settings.Where(one => one.Value.All(typed.Contains)).Select(static one => one.Key),
            StringComparer.OrdinalIgnoreCase);
        foreach (string option in s_settings.Keys.Where(one => !overridden.Contains(one) && variables.HasLong(one)))
        {
            Array.ForEach(s_settings[option], settings.Remove);
        }

        foreach ((string variable, string option) in
            NodeVariables.Short.Append((SecurityChoice.AllowInsecurePeersVariable, HostSettings.AllowInsecurePeersOption)))
        {
            if (variables.ReadShort(variable) is { } text && overridden.Add(option))
            {
                Add(settings, s_settings[option][0], variable, text);
            }
        }

        return variables.ToSection(overridden.Contains);
    }

    private static void Add(HostSettings settings, string setting, string variable, string text)
    {
        if (ClusterKey.IsIn(text))
        {
            throw Bad(NodeVariables.DescribeKey(variable));
        }

        if (variable == Listen)
        {
            NodeAddress address = SettingText.FindAddress(text)
                ?? throw Bad($"{Listen} must be host:port, for example 0.0.0.0:7400, not '{text}'.");
            settings.Add("port", $"{address.Port}", () => Listen);
            text = address.Host;
        }

        settings.Remove(setting);
        settings.Add(setting, text, () => variable);
    }

    private static HostStartException Bad(string problem) =>
        new(NodeExitCode.Usage, problem) { IsArgumentError = false };
}
