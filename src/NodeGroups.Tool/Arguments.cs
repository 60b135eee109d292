using System.Globalization;
using NodeGroups.Transport;

namespace NodeGroups.Tool;

/// <summary>The command line: a command, its values, and options anywhere.</summary>
internal sealed class Arguments
{
    public const string NodeVariable = MisspeltVariables.NodeVariable;

    public const string Help = """
        Queries a NodeGroups cluster through one of its nodes, without joining it.

        Usage: nodegroups COMMAND [OPTIONS]

          status                      whether all nodes are up, and who is not
          members [--group GROUP]     all members, failed ones first
          watch                       changes as they happen, until Ctrl-C
          ping NODE                   how long a node takes to answer
          call NODE|GROUP METHOD [JSON]   calls a method; one line a reply
          send GROUP TOPIC JSON       sends a message to a group by gossip
          stop NODE                   lets a node leave and stop, if it allows that
          values list [MAP]           the maps of shared values, or the values of one
          values get MAP KEY          prints a value's JSON
          values set MAP KEY JSON     sets a value on all members
          values remove MAP KEY       removes it
          cache                       entries, bytes and limit of the distributed cache
          cache clear --prefix TEXT   removes its entries whose keys start so
          cache clear --all           removes all its entries, and so ends all sessions
          key new                     prints a new cluster key
          key show FILE               prints the ids of its keys; takes --cluster

        NODE is a name, an address, or an id or its start. If a group has the name of
        a node, write: call --group GROUP METHOD [JSON]
        values takes --group GROUP (default: all). Write -- before a KEY that looks
        like an option. cache takes --name NAME (default: default).

        Options:
          --node HOST:PORT   the node to connect to; also behind a port forward
                             (default: NODEGROUPS_NODE, else NODEGROUPS_LISTEN, else
                             127.0.0.1:7400)
          --seeds-folder FOLDER  connects to a node that is listed in this folder
          --cluster ID       the cluster's name (default: NODEGROUPS_CLUSTER, else
                             default)
          --key-file FILE    the cluster key (default: NODEGROUPS_KEY_FILE or
                             NODEGROUPS_KEY)
          --certificate-file FILE  --certificate-key-file FILE  --authority-file FILE
                             your own certificate, if the cluster has no key
          --timeout SECONDS  how long to wait for replies (default: 5)
          --check            for values set in the map configuration: writes only
                             what a member that shares the section accepts
          --json             one JSON object a line, also for errors
          --help, --version

        The variables of an application count, too: NodeGroups__ClusterId,
        NodeGroups__Listen, NodeGroups__SeedsFolder and NodeGroups__Security__*.

        Exit codes: 0 done, 1 status found a failed node, a call failed, a value is
        missing or refused, a write is not confirmed or an instance of the cache has
        not answered, 2 wrong usage, 3 no connection to the node or its values are
        incomplete, 4 it refuses or is too old, 5 the output cannot be written.
        members only lists: it ends with 0 also if some have failed.

        """;

    /// <summary>The commands, with the values they take. Those in brackets can be left out.</summary>
    private static readonly Dictionary<string, string[]> s_commands = new()
    {
        ["status"] = [],
        ["members"] = [],
        ["watch"] = [],
        ["ping"] = ["NODE"],
        ["call"] = ["NODE|GROUP", "METHOD", "[JSON]"],
        ["send"] = ["GROUP", "TOPIC", "JSON"],
        ["stop"] = ["NODE"],
        ["values"] = [], // They depend on the first; see ValueCommands.UsageOf.
        ["cache"] = ["[clear]"],
        ["key"] = ["new|show", "[FILE]"],
    };

    private static readonly string[] s_flags = ["--json", "--check", "--all", "--help", "--version"];

    private static readonly string[] s_certificate =
        ["--certificate-file", "--certificate-key-file", "--authority-file"];

    private static readonly string[] s_options =
        ["--node", "--seeds-folder", "--cluster", "--group", "--key-file", "--timeout", "--name", "--prefix", .. s_certificate];

    /// <summary>The variables of an application that the command uses.</summary>
    private static readonly string[] s_longVariables =
    [
        NodeVariables.LongName("ClusterId"),
        NodeVariables.LongName("Listen"),
        NodeVariables.LongName("SeedsFolder"),
        .. ConfiguredSecurity.Settings.Select(static name => NodeVariables.LongName($"Security:{name}")),
    ];

    private readonly Dictionary<string, string> _options = [];
    private readonly List<string> _values = [];
    private readonly Func<string, string?> _environment;
    private readonly NodeVariables _variables;

    /// <summary>Reads the arguments.</summary>
    /// <exception cref="ToolException">They are wrong.</exception>
    public Arguments(IReadOnlyList<string> args, Func<string, string?> environment)
    {
        _environment = environment;
        _variables = new NodeVariables(environment, MisspeltVariables.FindNames().Union(s_longVariables));
        if (args.Any(ClusterKey.IsIn))
        {
            throw ToolException.Usage(
                "A cluster key is no argument, as every user of the machine can read it there. Write it to a file for "
                + "--key-file.");
        }

        for (int i = 0; i < args.Count; i++)
        {
            if (args[i] == "--")
            {
                _values.AddRange(args.Skip(i + 1));
                break;
            }

            string[] parts = args[i].Split('=', 2);
            string name = parts[0] == "-h" ? "--help" : parts[0];
            if (!name.StartsWith("--", StringComparison.Ordinal))
            {
                _values.Add(args[i]);
                continue;
            }

            string value = string.Empty;
            if (s_options.Contains(name))
            {
                value = parts.Length == 2 ? parts[1]
                    : ++i < args.Count ? args[i]
                    : throw ToolException.Usage($"{name} needs a value.");
            }
            else if (!s_flags.Contains(name) || parts.Length == 2)
            {
                throw ToolException.Usage(
                    $"{name} {(s_flags.Contains(name) ? "takes no value" : "is no option. Try nodegroups --help")}.");
            }

            if (!_options.TryAdd(name, value))
            {
                throw ToolException.Usage($"{name} is given twice.");
            }
        }

        if (!ShowsHelp && !ShowsVersion)
        {
            Check();
        }
    }

    public bool ShowsHelp => _options.ContainsKey("--help");

    public bool ShowsVersion => _options.ContainsKey("--version");

    public bool IsJson => _options.ContainsKey("--json");

    public bool ChecksSetting => _options.ContainsKey("--check");

    public string Command => _values[0];

    /// <summary>Gets the values after the command; null for one that is left out.</summary>
    public string? this[int index] => _values.ElementAtOrDefault(index + 1);

    /// <summary>Gets a sentence for each variable that is misspelt.</summary>
    public IReadOnlyList<string> Warnings => _variables.WarningsWithoutConfiguration;

    public string ClusterId => Filled("--cluster") is { } given ? CheckName("--cluster", given)
        : FindVariable("ClusterId") is var (variable, text) ? CheckName(variable, text)
        : "default";

    public string? Group => _options.TryGetValue("--group", out string? name) ? CheckName("--group", name) : null;

    public string CacheName => _options.TryGetValue("--name", out string? name) ? CheckName("--name", name) : "default";

    /// <summary>Gets the start of the keys to remove, as it was typed; null if there is none.</summary>
    public string? Prefix => _options.GetValueOrDefault("--prefix");

    public TimeSpan Timeout => Filled("--timeout") is not { } text ? TimeSpan.FromSeconds(5)
        : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double seconds)
            && seconds is >= 0.001 and <= 86_400 ? TimeSpan.FromSeconds(seconds)
        : throw ToolException.Usage($"--timeout is a number of seconds up to 86400, not '{text}'.");

    /// <summary>Returns the addresses of the nodes to try in turn; at least one.</summary>
    public IReadOnlyList<NodeAddress> FindNodes() =>
        Filled("--node") is { } given ? [ReadNode("--node", given)]
        : Filled("--seeds-folder") is { } folder ? ListedNodes.Read(folder, ClusterId)
        : _variables.ReadShort(NodeVariable) is { } text ? [ReadNode(NodeVariable, text)]
        : FindOwnNode() is { } own ? [own]
        : FindVariable("SeedsFolder") is var (_, shared) ? ListedNodes.Read(shared, ClusterId)
        : [NodeAddress.Loopback(7400)];

    /// <summary>Returns the key or certificate; null for plain text.</summary>
    public ClusterSecurity? FindSecurity()
    {
        ClusterSecurity? given = FindGivenSecurity();
        ConfiguredSecurity configured = new(_variables.ToSection(static _ => false).GetSection("Security"), null);
        List<string> problems = given is not null || SecurityChoice.HasKey(_environment) ? []
            : [.. configured.Problems, .. SecurityChoice.FindEmpty(given, configured, _environment)];
        try
        {
            ClusterSecurity? chosen = problems.Count == 0
                ? SecurityChoice.Choose(given, configured, _environment)
                : throw new NodeOptionsException(problems);
            return chosen is null && s_certificate.Append("--key-file").Any(_options.ContainsKey)
                ? throw ToolException.Usage("The name of a file is empty.")
                : chosen;
        }
        catch (NodeOptionsException exception)
        {
            throw ToolException.Usage(string.Join(' ', exception.Problems));
        }
    }

    private static NodeAddress ReadNode(string place, string text) =>
        SettingText.FindAddress(text) is { Port: > 0 } address
            ? address
            : throw ToolException.Usage($"{place} is an address such as 10.0.0.5:7400, not '{text}'.");

    private static string CheckName(string place, string name) => Protocol.NameRules.IsValid(name) ? name
        : throw ToolException.Usage($"{place} is a name of letters, digits, '.', '_', '-' and ':', not '{name}'.");

    /// <summary>Returns where the node listens in whose environment the command runs; null if that is
    /// unknown.</summary>
    private NodeAddress? FindOwnNode()
    {
        if (FindVariable("Listen") is not var (variable, text) || SettingText.FindAddress(text) is { Port: 0 })
        {
            return null;
        }

        NodeAddress listen = ReadNode(variable, text);
        return !Wildcard.Is(listen.Host) ? listen
            : new NodeAddress(listen.Host.Contains(':', StringComparison.Ordinal) ? "::1" : "127.0.0.1", listen.Port);
    }

    private ClusterSecurity? FindGivenSecurity()
    {
        string?[] certificate = [.. s_certificate.Select(Filled)];
        bool hasCertificate = certificate.Any(static file => file is not null);
        string? keyFile = Filled("--key-file");
        if (hasCertificate && (keyFile is not null || !certificate.All(static file => file is not null)))
        {
            throw ToolException.Usage(
                "A certificate needs --certificate-file, --certificate-key-file and --authority-file, no --key-file.");
        }

        return hasCertificate ? ClusterSecurity.FromCertificates(certificate[0]!, certificate[1]!, certificate[2]!)
            : keyFile is not null ? ClusterSecurity.FromKeyFile(keyFile)
            : null;
    }

    private (string Variable, string Text)? FindVariable(string option)
    {
        (string Variable, string Text)? found = _variables.Find(option);
        return found is var (variable, text) && ClusterKey.IsIn(text)
            ? throw ToolException.Usage(NodeVariables.DescribeKey(variable))
            : found;
    }

    /// <summary>Returns the value of an option; null if it is not given, or empty.</summary>
    private string? Filled(string option) =>
        _options.GetValueOrDefault(option)?.Trim() is { Length: > 0 } text ? text : null;

    /// <exception cref="ToolException">The command is unknown, or has too few or too many values.</exception>
    private void Check()
    {
        if (_values.Count == 0 || !s_commands.TryGetValue(Command, out string[]? values))
        {
            throw ToolException.Usage(_values.Count == 0
                ? "A command is missing. Try nodegroups --help."
                : $"'{Command}' is no command. Try nodegroups --help.");
        }

        if (Command == "values")
        {
            values = ValueCommands.UsageOf(this[0]);
        }

        if (Filled("--node") is not null && Filled("--seeds-folder") is not null)
        {
            throw ToolException.Usage("Give either --node or --seeds-folder.");
        }

        if (ChecksSetting && (Command, this[0]) is not ("values", "set"))
        {
            throw ToolException.Usage("Only values set takes --check.");
        }

        CheckCacheOptions();
        if (Group is not null)
        {
            values = Command switch
            {
                "call" => values[1..],
                "members" or "values" => values,
                _ => throw ToolException.Usage($"{Command} takes no --group."),
            };
        }

        int needed = values.Count(static value => value[0] != '[');
        if (_values.Count - 1 < needed || _values.Count - 1 > values.Length
            || (Command == "key" && !KeyCommands.Accepts(this[0], this[1]))
            || (Command == "cache" && this[0] is not (null or "clear")))
        {
            throw ToolException.Usage($"Write: {string.Join(' ', values.Prepend(Command).Prepend("nodegroups"))}");
        }
    }

    /// <exception cref="ToolException">Another command has them, or they do not say what to remove.</exception>
    private void CheckCacheOptions()
    {
        bool removesAll = _options.ContainsKey("--all");
        if (Command != "cache" && _options.ContainsKey("--name"))
        {
            throw ToolException.Usage("Only cache takes --name.");
        }

        if ((Command, this[0]) is not ("cache", "clear"))
        {
            if (removesAll || Prefix is not null)
            {
                throw ToolException.Usage("Only cache clear takes --prefix and --all.");
            }
        }
        else if (removesAll == (Prefix is not null) || Prefix is "--all")
        {
            throw ToolException.Usage("Write either cache clear --prefix TEXT, or cache clear --all, which ends all sessions.");
        }
        else if (Prefix is "")
        {
            // A script's variable that is not set must not empty the cache.
            throw ToolException.Usage("--prefix is empty. To remove all entries and end all sessions, write --all.");
        }
    }
}
