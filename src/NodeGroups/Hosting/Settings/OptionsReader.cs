using Microsoft.Extensions.Configuration;
using NodeGroups.Delivery;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>
/// Reads a node's options from an application's configuration, without reflection. Mistakes are collected in the
/// options, so that startup reports all of them at once.
/// </summary>
internal sealed class OptionsReader(NodeOptions options)
{
    /// <summary>The name of the configuration section that the manual uses.</summary>
    public const string DefaultSection = "NodeGroups";

    private const string StrategyPath = "GroupDefaults:Strategy";

    /// <summary>The settings that have a single value.</summary>
    private static readonly Dictionary<string, Action<NodeOptions, string>> s_settings =
        new(StringComparer.OrdinalIgnoreCase)
        {
            ["Name"] = static (options, text) => options.Name = text,
            ["ClusterId"] = static (options, text) => options.ClusterId = text,
            ["ApplicationVersion"] = static (options, text) => options.ApplicationVersion = text,
            ["Zone"] = static (options, text) => options.Zone = text,
            ["Listen"] = static (options, text) => options.Listen = SettingText.ReadAddress(text),
            ["Advertise"] = static (options, text) => options.ReadAdvertise(text),
            ["JoinTimeout"] = static (options, text) => options.JoinTimeout = SettingText.ReadTime(text),
            ["SeedsFile"] = static (options, text) => options.SeedsFile = text,
            ["SeedsFolder"] = static (options, text) => options.SeedsFolder = text,
            ["IsSeed"] = static (options, text) => options.IsSeed = SettingText.ReadFlag(text),
            ["ReadyFile"] = static (options, text) => options.ReadyFile = text,
            ["DataFolder"] = static (options, text) => options.DataFolder = text,
            ["MinimumMembers"] = static (options, text) => options.MinimumMembers = SettingText.Read<int>(text),
            ["RandomSeed"] = static (options, text) => options.RandomSeed = SettingText.Read<ulong>(text),
            ["HandlerConcurrencyLimit"] = static (options, text) =>
                options.HandlerConcurrencyLimit = SettingText.Read<int>(text),
            ["HandlerQueueLimit"] = static (options, text) => options.HandlerQueueLimit = SettingText.Read<int>(text),
            ["CallbackLimit"] = static (options, text) => options.CallbackLimit = SettingText.Read<int>(text),
            ["CallbackLease"] = static (options, text) => options.CallbackLease = SettingText.ReadTime(text),
            ["ScheduleLimit"] = static (options, text) => options.ScheduleLimit = SettingText.Read<int>(text),
            ["InboxLimit"] = static (options, text) => options.InboxLimit = SettingText.Read<int>(text),
            [StrategyPath] = static (options, text) =>
                options.GroupDefaults = options.GroupDefaults with { Strategy = GossipStrategies.Parse(text) },
            ["GroupDefaults:Fanout"] = static (options, text) =>
                options.GroupDefaults = options.GroupDefaults with { Fanout = Fanout.Parse(text) },
            ["GroupDefaults:SlowReceivers"] = static (options, text) => options.GroupDefaults =
                options.GroupDefaults with { SlowReceivers = ReadName<SlowReceiverPolicy>(text) },
            ["GroupDefaults:Order"] = static (options, text) =>
                options.GroupDefaults = options.GroupDefaults with { Order = ReadName<MessageOrder>(text) },
            ["Processes:ChildLimit"] = static (options, text) =>
                options.Processes.ChildLimit = SettingText.Read<int>(text),
            ["Processes:SpawnConcurrencyLimit"] = static (options, text) =>
                options.Processes.SpawnConcurrencyLimit = SettingText.Read<int>(text),
            ["Processes:AllowRemoteStop"] = static (options, text) =>
                options.Processes.AllowRemoteStop = SettingText.ReadFlag(text),
            ["Processes:AllowRemoteSpawn"] = static (options, text) =>
                options.Processes.AllowRemoteSpawn = SettingText.ReadFlag(text),
        };

    /// <summary>The sections and lists that have readers of their own.</summary>
    private static readonly Dictionary<string, Part> s_parts = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Seeds"] = new(static (options, section, _) => options.SeedsSection = section, static () => []),
        ["Tags"] = new(
            static (options, section, problems) => TagReader.Read(section, options.Tags, problems), static () => []),
        ["Security"] = new(
            static (options, section, _) => options.ReadSecurity(section),
            static () => ConfiguredSecurity.Settings),
        ["Membership"] = new(
            static (options, section, problems) =>
                options.Membership = SettingsReader.Read(section, options.Membership, problems),
            static () => SettingsReader.FindPaths(new MembershipSettings())),
        ["Gossip"] = new(
            static (options, section, problems) =>
                options.Gossip = SettingsReader.Read(section, options.Gossip, problems),
            static () => SettingsReader.FindPaths(new GossipSettings())),
        ["Transport"] = new(
            static (options, section, problems) =>
                options.Transport = SettingsReader.Read(section, options.Transport, problems),
            static () => SettingsReader.FindPaths(new TransportLimits())),
        ["Processes:LaunchProfiles"] = new(
            static (options, section, problems) =>
                LaunchProfileReader.Read(section, options.Processes.LaunchProfiles, problems),
            static () => []),
    };

    private readonly List<string> _problems = [.. options.ConfigurationProblems];

    /// <summary>Sets the options that a section has. Others stay as they are.</summary>
    public static void Read(IConfiguration section, NodeOptions options)
    {
        OptionsReader reader = new(options);
        if (section is not IConfigurationSection && section.GetSection(DefaultSection).Exists())
        {
            reader._problems.Add(
                $"AddNodeGroups received the whole configuration. Pass only the section {DefaultSection}: "
                + $"configuration.GetSection(\"{DefaultSection}\").");
        }
        else
        {
            reader.ReadBelow(section, string.Empty);
        }

        options.ConfigurationProblems = reader._problems;
        options.ConfiguredValues = new(section, NodeOptionsValidator.FindInvalid(options), options.ConfiguredValues);
    }

    /// <summary>Returns whether a section has the name that the manual uses.</summary>
    public static bool IsDefaultSection(IConfigurationSection section) =>
        section.Key.Equals(DefaultSection, StringComparison.OrdinalIgnoreCase);

    /// <summary>Sets a single-valued option from a setting with another name.</summary>
    public static void ReadOne(
        string option, IConfigurationSection setting, NodeOptions options, List<string> problems) =>
        SettingText.Read(setting, text => s_settings[option](options, text), problems);

    /// <summary>Returns the paths of all options, except those in lists.</summary>
    public static IEnumerable<string> FindPaths() =>
    [
        .. s_settings.Keys,
        "Seeds",
        .. s_parts.SelectMany(static one => one.Value.FindPaths().Select(below => $"{one.Key}:{below}")),
    ];

    /// <summary>
    /// Returns whether a path names an option. Every path below <c>Security</c> counts, because a mistake there must
    /// make startup fail.
    /// </summary>
    public static bool IsSetting(string path) =>
        s_settings.ContainsKey(path) || s_parts.ContainsKey(path)
        || path.StartsWith("Security:", StringComparison.OrdinalIgnoreCase)
        || path.StartsWith("Tags:", StringComparison.OrdinalIgnoreCase)
        || path.StartsWith("Processes:LaunchProfiles:", StringComparison.OrdinalIgnoreCase)
        || FindPaths().Contains(path, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns whether the section of the options can have a child with this name.</summary>
    public static bool IsOptionOrSection(string name) => s_settings.Keys.Concat(s_parts.Keys)
        .Any(path => path.Split(':')[0].Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Reads the settings of a section.</summary>
    /// <param name="section">The section.</param>
    /// <param name="path">Its path in the options, with a colon at the end; empty for the options themselves.</param>
    private void ReadBelow(IConfiguration section, string path)
    {
        string[] paths = [.. s_settings.Keys.Concat(s_parts.Keys)
            .Where(one => one.StartsWith(path, StringComparison.OrdinalIgnoreCase)).Select(one => one[path.Length..])];
        string[] known = [.. paths.Select(static one => one.Split(':')[0]).Distinct()];
        IConfigurationSection[] children = [.. section.GetChildren()];

        // A variable of the environment can have the same name as the section of the options.
        if ((path.Length > 0 || children.Length == 0) && section is IConfigurationSection place)
        {
            _problems.AddRange(SettingNames.DescribeValue(place, known));
        }

        foreach (IConfigurationSection child in children)
        {
            string name = path + child.Key;
            if (name.Equals(StrategyPath, StringComparison.OrdinalIgnoreCase))
            {
                SettingText.Read(child, text => ReadStrategy(child.Path, text), _problems);
            }
            else if (name.Equals("DataFolder", StringComparison.OrdinalIgnoreCase) && child.Value is "")
            {
                // Unlike an unset folder, this also keeps the values out of the seeds folder.
                options.DataFolder ??= string.Empty;
            }
            else if (s_settings.TryGetValue(name, out Action<NodeOptions, string>? set))
            {
                SettingText.Read(child, text => set(options, text), _problems);
            }
            else if (s_parts.TryGetValue(name, out Part? part))
            {
                part.Read(options, child, _problems);
            }
            else if (known.Contains(child.Key, StringComparer.OrdinalIgnoreCase))
            {
                ReadBelow(child, $"{name}:");
            }
            else if (section is IConfigurationSection || !IsFromEnvironment(child))
            {
                IEnumerable<string> others = path.Length > 0 ? []
                    : s_parts.SelectMany(static one => one.Value.FindPaths().Select(below => $"{one.Key}:{below}"));
                _problems.Add(SettingNames.DescribeUnknown(child, known, [.. paths, .. others]));
            }
        }
    }

    /// <summary>
    /// Reads a built-in gossip strategy, or the name of a custom strategy. Code adds custom strategies after the
    /// configuration is read, so the name is resolved on first use.
    /// </summary>
    private void ReadStrategy(string place, string text)
    {
        try
        {
            s_settings[StrategyPath](options, text);
        }
        catch (FormatException exception) when (NameRules.IsValid(text) && !ClusterKey.IsIn(text))
        {
            string problem =
                $"{place}: {exception.Message} To use a custom strategy, add it to NodeOptions.Strategies.";
            GossipStrategy own =
                GossipStrategies.Custom(text, () => options.Strategies.First(one => one.Name == text).Create());
            options.NamedStrategies = [.. options.NamedStrategies, (own, problem)];
            options.GroupDefaults = options.GroupDefaults with { Strategy = own };
        }
    }

    /// <summary>
    /// Returns whether a setting is an environment variable. A root configuration can contain all of them.
    /// </summary>
    private static bool IsFromEnvironment(IConfigurationSection setting) =>
        setting.Value is { } text && Environment.GetEnvironmentVariable(setting.Key) == text;

    private static TEnum ReadName<TEnum>(string text)
        where TEnum : struct, Enum =>
        Enum.TryParse(text, ignoreCase: true, out TEnum value) && Enum.IsDefined(value)
        && !text.Contains(',', StringComparison.Ordinal) // .NET would combine two names
            ? value
            : throw new FormatException($"'{text}' is not one of {string.Join(", ", Enum.GetNames<TEnum>())}.");

    /// <summary>A configuration section or list that has its own reader.</summary>
    /// <param name="Read">Reads it into the options, and adds a sentence for each mistake.</param>
    /// <param name="FindPaths">Returns the paths of its settings.</param>
    private sealed record Part(
        Action<NodeOptions, IConfigurationSection, List<string>> Read, Func<IEnumerable<string>> FindPaths);
}
