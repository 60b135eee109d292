using System.CommandLine;
using System.CommandLine.Help;

namespace NodeGroups.Tool;

/// <summary>Declares the CLI's commands, arguments and options, and formats their help.</summary>
internal static class CommandSyntax
{
    private const int HelpWidth = 80;

    private const string HelpEnd = """
        The CLI also reads these environment variables of an application:
        NodeGroups__ClusterId, NodeGroups__Listen, NodeGroups__SeedsFolder and
        NodeGroups__Security__*.

        Exit codes:
          0    The command succeeded.
          1    A node, call, read, write or cache operation failed (see below).
          2    The arguments are wrong, or contain an unknown name.
          3    The node is unreachable, or its copy of the values is incomplete.
          4    The node rejected the request, or its version is too old.
          5    The output could not be written.
          70   The CLI has a bug.
          130  The command was interrupted.

        Exit code 1 means that 'status' found a failed node, a call failed, a value is
        missing or was rejected, a write was not acknowledged, a cron job did not
        start, or an instance of the cache did not respond.
        'members' exits with 0 even if some members have failed.

        """;

    private const string NodeHelp = "The node's name, address, ID or ID prefix.";

    /// <summary>The options that only some commands take.</summary>
    private static readonly Dictionary<string, string[]> s_commandsByOption = new()
    {
        ["--group"] = ["members", "call", "values list", "values get", "values set", "values remove"],
        ["--check"] = ["values set"],
        ["--name"] = ["cache", "cache clear"],
        ["--prefix"] = ["cache clear"],
        ["--all"] = ["cache clear"],
    };

    /// <summary>Creates the root command. It owns all options, so that they can also precede a command.</summary>
    public static Command Create() => new("nodegroups", "Queries a NodeGroups cluster through one of its nodes, without joining it.")
    {
        new Command("status", "Shows whether all nodes are up, and lists those that are not."),
        new Command("members", "Lists all members, failed ones first."),
        new Command("watch", "Prints membership changes as they happen, until you press Ctrl+C."),
        new Command("ping", "Measures how long a node takes to respond.") { Value("NODE", NodeHelp) },
        new Command("call", "Calls a method, and prints a line for each reply. JSON is optional.")
        {
            Value(
                "NODE|GROUP",
                "A node's name, address, ID or ID prefix, or a group's name. If a group and a node have the same "
                + "name, use --group GROUP for the group."),
            Value("METHOD", "The name of the method."),
            OptionalValue("JSON", "The method's argument. The default is {}."),
        },
        new Command("send", "Sends a message to a group by gossip.")
        {
            Value("GROUP", "The group, such as all."),
            Value("TOPIC", "The name of the topic."),
            Value("JSON", "The message."),
        },
        new Command("stop", "Shuts a node down gracefully, if the node allows that.") { Value("NODE", NodeHelp) },
        new Command("values", "Reads and writes shared values.")
        {
            new Command("list", "Lists the values of a map. Without MAP, lists the maps.") { OptionalValue("MAP", "The name of a map.") },
            new Command("get", "Prints a value's JSON.") { Map(), Key() },
            new Command("set", "Sets a value on all members.") { Map(), Key(), Value("JSON", "The value.") },
            new Command("remove", "Removes a value on all members.") { Map(), Key() },
        },
        new Command("cache", "Shows the entries, bytes and limit of the distributed cache, or clears it.")
        {
            new Command("clear", "Removes cache entries. Requires either --prefix or --all."),
        },
        new Command("cron", "Starts a cron job outside its schedule.")
        {
            new Command("run", "Starts a run now, or repeats the last run if it has failed.")
            {
                Value("NAME", "The name of the job."),
            },
        },
        new Command("key", "Creates a cluster key, or shows its ID.")
        {
            new Command("new", "Prints a new cluster key."),
            new Command("show", "Prints the ID that each key in a file has in a cluster.")
            {
                Value("FILE", "The key file."),
            },
        },
        Text("--group", "GROUP", "The group to use. The default is 'all', except for the command 'call'."),
        Flag("--check", "Writes a value to the map 'configuration' only if the application accepts it."),
        Text("--name", "NAME", "The name of the cache. The default is 'default'."),
        Text("--prefix", "TEXT", "Removes the entries whose keys start with this prefix."),
        Flag("--all", "Removes all entries, which ends all sessions."),
        Text(
            "--node",
            "HOST:PORT",
            "The address of the node to connect to, which can be a port forward. The default is NODEGROUPS_NODE, "
            + "then NODEGROUPS_LISTEN, then 127.0.0.1:7400."),
        Text("--seeds-folder", "FOLDER", "Connects to a node that is listed in this folder."),
        Text("--cluster", "ID", "The cluster ID. The default is NODEGROUPS_CLUSTER, or 'default' if that is not set."),
        Text("--key-file", "FILE", "The cluster key file. The default is NODEGROUPS_KEY_FILE or NODEGROUPS_KEY."),
        Text("--certificate-file", "FILE", "Your own certificate, if the cluster has no key."),
        Text("--certificate-key-file", "FILE", "The private key of your certificate."),
        Text("--authority-file", "FILE", "The certificate authority that signed the nodes' certificates."),
        Text("--timeout", "SECONDS", "How long to wait for replies. The default is 5."),
        Flag("--json", "Prints one JSON object per line, including errors."),
        Flag("--version", "Prints the version."),

        // Omit the other usual aliases, such as /h, because they can be keys of shared values.
        new HelpOption("--help", "-h") { Description = "Prints the help of a command.", Action = new HelpAction { MaxWidth = HelpWidth } },
    };

    /// <summary>Returns the words that name a command, such as <c>values get</c>; none for the root.</summary>
    public static string NameOf(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? $"{NameOf(parent)} {command.Name}".TrimStart() : string.Empty;

    public static bool Takes(string command, string option) =>
        !s_commandsByOption.TryGetValue(option, out string[]? commands) || commands.Contains(command);

    /// <summary>Returns the help of the command in a line that has <c>--help</c>.</summary>
    public static string FormatHelp(ParseResult line)
    {
        string command = NameOf(line.CommandResult.Command);
        foreach (Option option in line.RootCommandResult.Command.Options)
        {
            // The commands about keys accept the options of a connection, but open none.
            option.Hidden = !Takes(command, option.Name)
                || (command.StartsWith("key", StringComparison.Ordinal) && option.Name is not ("--cluster" or "--json"));
        }

        using StringWriter help = new();
        line.Invoke(new InvocationConfiguration { Output = help, Error = help, EnableDefaultExceptionHandler = false });
        return $"{help.ToString().TrimEnd()}\n{(command.Length == 0 ? $"\n{HelpEnd}" : null)}";
    }

    private static Argument<string> Map() => Value("MAP", "The name of the map.");

    private static Argument<string> Key() =>
        Value("KEY", "The key. Put -- before a key that looks like an option.");

    private static Argument<string> Value(string name, string description) => new(name) { Description = description };

    private static Argument<string> OptionalValue(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description, Recursive = true };

    /// <summary>A flag takes no value, so that the JSON <c>true</c> can follow it.</summary>
    private static Option<bool> Flag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero, Recursive = true };
}
