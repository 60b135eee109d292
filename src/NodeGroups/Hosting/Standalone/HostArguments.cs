using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>Reads the command line of a stand-alone host. Arguments override the configuration.</summary>
internal static class HostArguments
{
    private const string KeyAsArgument =
        "Do not pass a cluster key as an argument, because every user of the machine can read the command line. "
        + "Write the key to a file, and pass the path with --key-file.";

    private const string CreateKey = "--create-key";
    private const string Config = "--config";
    private const string Start = "--start";

    /// <summary>The text before the error of a wrong argument.</summary>
    public static string ShortUsage =>
        $"Options: {string.Join(' ', Declared.Select(static one => one.Argument))} {Config} {CreateKey}\n"
        + "Run with --help for a description of each option.\n";

    public static string Usage => $$"""
        Runs a node until SIGTERM, Ctrl-C, a closed terminal or an allowed remote request shuts it down gracefully.

        Options:
        {{string.Join('\n', Declared.SelectMany(Describe))}}
          --config JSON|FILE       these options as JSON, for example
                                   {"port":7400,"seeds":["10.0.0.5:7400"],"groups":["orders"]}
          --create-key             prints a new cluster key and exits
          --help                   prints this text

        The environment variables NODEGROUPS_NAME, _CLUSTER, _LISTEN (HOST:PORT), _ADVERTISE and _SEEDS (HOST:PORT,...)
        override --config, and so do those in the long form, such as NodeGroups__Seeds. The other arguments override
        both --config and the environment variables. Empty values are ignored.

        When the node is ready, it prints one line: ready {"id":...,"name":...,"address":...,"processId":...}
        With --stdin watch, the process kills itself if it is still running 4 s after standard input was closed.

        Exit codes:
          0    the node shut down as requested
          1    an unexpected failure occurred
          2    an argument or setting is not valid
          3    the node could not listen on its address
          4    the node could not join the cluster
          5    the start action failed
          6    the start action is unknown
          7    the data folder could not be used
          137  the process was killed

        """;

    private static IEnumerable<HostSetting> Declared => HostSettings.All.Where(static one => one.Argument is not null);

    /// <summary>
    /// Returns the text to print for <c>--help</c> or <c>--create-key</c>; null if a node should run.
    /// </summary>
    public static string? FindTextToPrint(IReadOnlyList<string> args) =>
        args.Any(static one => one is "--help" or "-h") ? Usage
        : RequestsKey(args) ? $"{ClusterSecurity.CreateKey()}{Environment.NewLine}"
        : null;

    /// <summary>Returns whether the text to print is a new cluster key.</summary>
    public static bool RequestsKey(IReadOnlyList<string> args) => args is [CreateKey];

    /// <summary>Reads the arguments, and the configuration and variables that they override.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="environment">Reads a variable; null for the one of this process.</param>
    /// <param name="names">The variables that may be set; null for those of this process.</param>
    /// <exception cref="HostStartException">An argument is unknown, or a setting is not valid.</exception>
    public static HostPlan Read(
        IReadOnlyList<string> args, Func<string, string?>? environment = null, IEnumerable<string>? names = null)
    {
        IReadOnlyList<(string Name, string Value)> given = Split(args);
        HostSettings settings = new();
        foreach ((_, string config) in given.Where(static one => one.Name == Config))
        {
            HostConfig.Read(config, settings);
        }

        environment ??= Environment.GetEnvironmentVariable;
        NodeVariables variables = new(environment, names);
        string[] typed =
        [
            .. given.Where(static one => one.Name != Config && !string.IsNullOrWhiteSpace(one.Value))
                .Select(static one => HostSettings.FindByArgument(one.Name)!.Name),
        ];
        IConfigurationSection section = HostEnvironment.Read(settings, typed, variables);
        foreach ((string name, string value) in given.Where(static one => one.Name != Config))
        {
            if (name == Start)
            {
                AddStartAction(settings, value);
            }
            else
            {
                settings.Add(HostSettings.FindByArgument(name)!.Name, value, () => name);
            }
        }

        HostPlan plan = settings.ToPlan(section, SecurityChoice.HasKey(environment));
        plan.Options.VariableWarnings = HostEnvironment.FindWarnings(variables);
        return plan;
    }

    private static IEnumerable<string> Describe(HostSetting setting) =>
        setting.Help.Split('\n').Select((line, i) => $"  {(i == 0 ? setting.Syntax : string.Empty),-25}{line}");

    /// <summary>Replaces the start action of the configuration together with its argument.</summary>
    private static void AddStartAction(HostSettings settings, string value)
    {
        if (string.IsNullOrWhiteSpace(value))
        {
            return;
        }

        string[] parts = value.Split('=', 2);
        settings.Add(
            "startAction",
            string.IsNullOrWhiteSpace(parts[0]) ? throw Bad($"{Start} needs an action before '='.") : parts[0],
            static () => Start);
        settings.Remove("startArgument");
        if (parts is [_, var argument])
        {
            settings.Add("startArgument", argument, static () => Start);
        }
    }

    /// <summary>Returns the arguments with their values. Flags are true.</summary>
    private static List<(string Name, string Value)> Split(IReadOnlyList<string> args)
    {
        List<(string Name, string Value)> given = [];
        for (int i = 0; i < args.Count; i++)
        {
            string[] parts = args[i].Split('=', 2);
            string name = parts[0];
            HostSettingKind? kind = name == Config ? HostSettingKind.Text : HostSettings.FindByArgument(name)?.Kind;
            bool isFlag = kind == HostSettingKind.Flag || name is "--help" or "-h";
            string? problem =
                kind != HostSettingKind.List && given.Exists(one => one.Name == name) ? $"{name} is given twice."
                : name == CreateKey ? $"{CreateKey} must be the only argument."
                : isFlag && parts.Length == 2 ? $"{name} takes no value."
                : kind is not null ? null
                : ClusterKey.IsIn(args[i]) || name == "--key" ? KeyAsArgument
                : $"Unknown argument '{args[i]}'.";
            if (problem is not null)
            {
                throw Bad(problem);
            }

            string value = isFlag ? "true" : parts.Length == 2 ? parts[1]
                : ++i < args.Count ? args[i] : throw Bad($"{name} needs a value.");
            given.Add((name, ClusterKey.IsIn(value) ? throw Bad(KeyAsArgument) : value));
        }

        return given;
    }

    private static HostStartException Bad(string problem) => new(NodeExitCode.Usage, problem);
}
