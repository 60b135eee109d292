using System.CommandLine;
using System.CommandLine.Help;

namespace NodeGroups.Tool;

/// <summary>Declares the commands, their values and their options, and writes their help.</summary>
internal static class CommandSyntax
{
    private const int HelpWidth = 80;

    private const string HelpEnd = """
        The variables of an application count, too: NodeGroups__ClusterId,
        NodeGroups__Listen, NodeGroups__SeedsFolder and NodeGroups__Security__*.

        Exit codes: 0 done, 1 status found a failed node, a call failed, a value is
        missing or refused, a write is not confirmed or an instance of the cache has
        not answered, 2 wrong usage, 3 no connection to the node or its values are
        incomplete, 4 it refuses or is too old, 5 the output cannot be written, 70 a
        defect, 130 interrupted. members only lists: it ends with 0 also if some have
        failed.

        """;

    private const string NodeHelp = "A name, an address, or an id or its start.";

    /// <summary>The options that only some commands take.</summary>
    private static readonly Dictionary<string, string[]> s_commandsByOption = new()
    {
        ["--group"] = ["members", "call", "values list", "values get", "values set", "values remove"],
        ["--check"] = ["values set"],
        ["--name"] = ["cache", "cache clear"],
        ["--prefix"] = ["cache clear"],
        ["--all"] = ["cache clear"],
    };

    /// <summary>Creates the root command. It has all options, because those may also stand before a command.</summary>
    public static Command Create() => new("nodegroups", "Queries a NodeGroups cluster through one of its nodes, without joining it.")
    {
        new Command("status", "Shows whether all nodes are up, and who is not."),
        new Command("members", "Lists all members, failed ones first."),
        new Command("watch", "Prints changes as they happen, until Ctrl-C."),
        new Command("ping", "Measures how long a node takes to answer.") { Value("NODE", NodeHelp) },
        new Command("call", "Calls a method, and prints a line for each reply. JSON is optional.")
        {
            Value("NODE|GROUP", $"{NodeHelp} Or a group. If a group has the name of a node, write --group GROUP instead."),
            Value("METHOD", "The name of the method."),
            OptionalValue("JSON", "Its argument. The default is {}."),
        },
        new Command("send", "Sends a message to a group by gossip.")
        {
            Value("GROUP", "The group, such as all."),
            Value("TOPIC", "The name of the topic."),
            Value("JSON", "The message."),
        },
        new Command("stop", "Lets a node leave and stop, if it allows that.") { Value("NODE", NodeHelp) },
        new Command("values", "Reads and writes shared values.")
        {
            new Command("list", "Lists the values of a map. Without MAP, lists the maps.") { OptionalValue("MAP", "The name of a map.") },
            new Command("get", "Prints a value's JSON.") { Map(), Key() },
            new Command("set", "Sets a value on all members.") { Map(), Key(), Value("JSON", "The value.") },
            new Command("remove", "Removes a value on all members.") { Map(), Key() },
        },
        new Command("cache", "Shows the entries, bytes and limit of the distributed cache, or clears it.")
        {
            new Command("clear", "Removes entries. It needs either --prefix or --all."),
        },
        new Command("key", "Creates a cluster key, or shows its id.")
        {
            new Command("new", "Prints a new cluster key."),
            new Command("show", "Prints the ids that the keys of a file have in a cluster.") { Value("FILE", "The key file.") },
        },
        Text("--group", "GROUP", "The group whose members or values are meant. The default is 'all', except in a call."),
        Flag("--check", "In the map configuration, writes only what a member that shares the section accepts."),
        Text("--name", "NAME", "The name of the cache. The default is 'default'."),
        Text("--prefix", "TEXT", "Removes the entries whose keys start so."),
        Flag("--all", "Removes all entries, and so ends all sessions."),
        Text(
            "--node",
            "HOST:PORT",
            "The node to connect to, also behind a port forward. The default is NODEGROUPS_NODE, else NODEGROUPS_LISTEN, else 127.0.0.1:7400."),
        Text("--seeds-folder", "FOLDER", "Connects to a node that is listed in this folder."),
        Text("--cluster", "ID", "The cluster's name. The default is NODEGROUPS_CLUSTER, else 'default'."),
        Text("--key-file", "FILE", "The cluster key. The default is NODEGROUPS_KEY_FILE or NODEGROUPS_KEY."),
        Text("--certificate-file", "FILE", "Your own certificate, if the cluster has no key."),
        Text("--certificate-key-file", "FILE", "The private key of that certificate."),
        Text("--authority-file", "FILE", "The authority that has signed the certificates of the nodes."),
        Text("--timeout", "SECONDS", "How long to wait for replies. The default is 5."),
        Flag("--json", "Prints one JSON object a line, also for errors."),
        Flag("--version", "Prints the version."),

        // The usual further aliases, such as /h, can be keys of values.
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

    private static Argument<string> Key() => Value("KEY", "The key. Write -- before one that looks like an option.");

    private static Argument<string> Value(string name, string description) => new(name) { Description = description };

    private static Argument<string> OptionalValue(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description, Recursive = true };

    /// <summary>A flag takes no value, so that the JSON <c>true</c> can follow it.</summary>
    private static Option<bool> Flag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero, Recursive = true };
}
