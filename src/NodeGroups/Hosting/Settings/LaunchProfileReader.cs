using Microsoft.Extensions.Configuration;

namespace NodeGroups;

/// <summary>
/// Reads the launch profiles for child nodes from an application's configuration, without reflection.
/// </summary>
internal static class LaunchProfileReader
{
    private static readonly Dictionary<string, Func<NodeProcessOptions, string, NodeProcessOptions>> s_settings =
        new(StringComparer.OrdinalIgnoreCase)
        {
            ["Name"] = static (profile, text) => profile with { Name = text },
            ["Listen"] = static (profile, text) => profile with { Listen = SettingText.ReadAddress(text) },
            ["FileName"] = static (profile, text) => profile with { FileName = text },
            ["WorkingDirectory"] = static (profile, text) => profile with { WorkingDirectory = text },
            ["StartAction"] = static (profile, text) => profile with { StartAction = text },
            ["StartArgument"] = static (profile, text) => profile with { StartArgument = text },
            ["RandomSeed"] = static (profile, text) => profile with { RandomSeed = SettingText.Read<ulong>(text) },
            ["StartTimeout"] = static (profile, text) => profile with { StartTimeout = SettingText.ReadTime(text) },
            ["StopGrace"] = static (profile, text) => profile with { StopGrace = SettingText.ReadTime(text) },
            ["AllowRemoteStop"] = static (profile, text) =>
                profile with { AllowRemoteStop = SettingText.ReadFlag(text) },
        };

    private static readonly string[] s_known = [.. s_settings.Keys, "Arguments", "Environment"];

    /// <summary>Adds the profiles of a section. Settings that it does not have stay as they are.</summary>
    public static void Read(
        IConfigurationSection section, IDictionary<string, NodeProcessOptions> profiles, List<string> problems)
    {
        problems.AddRange(SettingNames.DescribeValue(section, "have a section for each profile"));
        foreach (IConfigurationSection child in section.GetChildren())
        {
            NodeProcessOptions profile = profiles.TryGetValue(child.Key, out NodeProcessOptions? known) ? known : new();
            problems.AddRange(SettingNames.DescribeValue(child, s_known));
            foreach (IConfigurationSection setting in child.GetChildren())
            {
                profile = ReadOne(setting, profile, problems);
            }

            profiles[child.Key] = profile;
        }
    }

    private static NodeProcessOptions ReadOne(
        IConfigurationSection setting, NodeProcessOptions profile, List<string> problems)
    {
        switch (setting.Key.ToUpperInvariant())
        {
            case "ARGUMENTS":
                problems.AddRange(SettingNames.DescribeValue(setting, "be a list"));
                problems.AddRange(setting.GetChildren().SelectMany(SettingNames.DescribeSection));
                return profile with { Arguments = [.. setting.GetChildren().Select(static one => one.Value ?? "")] };
            case "ENVIRONMENT":
                problems.AddRange(SettingNames.DescribeValue(setting, "have a value for each environment variable"));
                problems.AddRange(setting.GetChildren().SelectMany(SettingNames.DescribeSection));
                return profile with
                {
                    Environment = setting.GetChildren().ToDictionary(static one => one.Key, static one => one.Value),
                };
        }

        if (s_settings.TryGetValue(setting.Key, out Func<NodeProcessOptions, string, NodeProcessOptions>? set))
        {
            SettingText.Read(setting, text => profile = set(profile, text), problems);
        }
        else
        {
            problems.Add(SettingNames.DescribeUnknown(setting, s_known));
        }

        return profile;
    }
}
