using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>Reads the command line of a host. Arguments override the configuration.</summary>
internal static class HostArguments
{
    public const string Usage = """
        Runs a node until SIGTERM, Ctrl-C, a closed terminal or an allowed remote stop. It leaves the cluster first.

        Options:
          --ip HOST            the address to listen at                            (default 127.0.0.1)
          --advertise HOST[:PORT]  the address for other nodes; required with --ip 0.0.0.0 on machines with several
                               (default the address listened at)
          --port N             the port; 0 for any free one                        (default 0)
          --name NAME          the node's name                                     (default node)
          --cluster ID         the cluster's name                                  (default default)
          --key-file FILE      the cluster key; nodes without it are refused
                               (default NODEGROUPS_KEY_FILE or NODEGROUPS_KEY in the environment; for certificates
                               of your own NodeGroups__Security__CertificateFile, __CertificateKeyFile, __AuthorityFile)
          --allow-insecure-peers  accepts nodes without a key, while you introduce one
          --create-key         prints a new cluster key, and nothing else; runs no node
          --seed HOST:PORT     a seed node to join through; may be repeated        (default none)
          --group NAME         a live group to join; may be repeated               (default none)
          --tag NAME=VALUE     a tag that all members see; may be repeated         (default none)
          --data-folder FOLDER  stores shared values, so that they survive a restart of all nodes (default none)
          --start ACTION[=TEXT]  a start action of this program, and its argument (default none)
          --join-timeout S     the time to join, in seconds                        (default 30)
          --minimum-members N  waits until N nodes see each other                  (default 1)
          --ready-file FILE    a file that exists while the node is ready          (default none)
          --allow-remote-stop  lets other members stop this node
          --stdin watch        stops the node when standard input ends; ignore is the default
          --config JSON|FILE   these options as JSON, for example
                               {"port":7400,"seeds":["10.0.0.5:7400"],"groups":["orders"]}
          --help               prints this text

        NODEGROUPS_NAME, _CLUSTER, _LISTEN (HOST:PORT), _ADVERTISE and _SEEDS (HOST:PORT,...) in the environment
        override --config, and so do the variables of an application, such as NodeGroups__Seeds. Other arguments
        override both. An empty value sets nothing.

        When the node is ready, it prints one line: ready {"id":...,"name":...,"address":...,"processId":...}
        Exit codes: 0 stopped as requested, 1 failed, 2 invalid argument, 3 cannot listen, 4 cannot join, 5 start action
        failed, 6 unknown start action, 7 cannot use the data folder, 137 killed. With --stdin watch, the node kills
        itself 4 s after the end of the input if it is still running.

        """;

    private const string KeyAsArgument =
        "A cluster key is no argument, as every user of the machine can read it there. Write it to a file for "
        + "--key-file.";

    private const string CreateKey = "--create-key";
    private const string Config = "--config";
    private const string Seed = "--seed";
    private const string Group = "--group";
    private const string Tag = "--tag";
    private const string Start = "--start";

    /// <summary>The arguments with their settings in the configuration.</summary>
    private static readonly OrderedDictionary<string, string> s_settings = new()
    {
        ["--ip"] = "ip",
        ["--port"] = "port",
        ["--advertise"] = "advertise",
        ["--name"] = "name",
        ["--cluster"] = "cluster",
        ["--key-file"] = HostSettings.KeyFile,
        [Seed] = HostSettings.Seeds,
        [Group] = HostSettings.Groups,
        [Tag] = HostSettings.Tags,
        ["--data-folder"] = HostSettings.DataFolder,
        [Start] = "startAction",
        ["--join-timeout"] = "joinTimeoutSeconds",
        ["--minimum-members"] = "minimumMembers",
        ["--ready-file"] = "readyFile",
        ["--stdin"] = "stdin",
        [Config] = string.Empty, // it has settings itself
        ["--allow-remote-stop"] = "allowRemoteStop",
        ["--allow-insecure-peers"] = "allowInsecurePeers",
    };

    /// <summary>The text before the error of a wrong argument.</summary>
    public static string ShortUsage { get; } =
        $"Options: {string.Join(' ', s_settings.Keys)} {CreateKey}\n"
        + "Try --help for what they mean.\n";

    /// <summary>Returns what to print if the arguments request the help or a new cluster key; null if they are for a
    /// node.</summary>
    public static string? Answer(IReadOnlyList<string> args) =>
        args.Any(static one => one is "--help" or "-h") ? Usage
        : args is [CreateKey] ? $"{ClusterSecurity.CreateKey()}{Environment.NewLine}"
        : null;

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
            [.. given.Where(static one => !string.IsNullOrWhiteSpace(one.Value)).Select(one => s_settings[one.Name])];
        IConfigurationSection section = HostEnvironment.Read(settings, typed, variables);
        foreach ((string name, string value) in given.Where(static one => one.Name != Config))
        {
            if (name == Start)
            {
                AddStartAction(settings, value);
            }
            else
            {
                settings.Add(s_settings[name], value, () => name);
            }
        }

        HostPlan plan = settings.ToPlan(section, SecurityChoice.HasKey(environment));
        plan.Options.VariableWarnings = HostEnvironment.FindWarnings(variables);
        return plan;
    }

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
            bool isFlag = name is "--allow-remote-stop" or "--allow-insecure-peers" or "--help" or "-h";
            string? problem =
                name is not (Seed or Group or Tag) && given.Exists(one => one.Name == name) ? $"{name} is given twice."
                : name == CreateKey ? $"{CreateKey} must be the only argument."
                : isFlag && parts.Length == 2 ? $"{name} takes no value."
                : s_settings.ContainsKey(name) ? null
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
