using System.Globalization;
using NodeGroups.Transport;

namespace NodeGroups.Tool;

/// <summary>The CLI's validated settings, from its command line and from environment variables.</summary>
internal sealed class Arguments
{
    public const string NodeVariable = MisspeltVariables.NodeVariable;

    private static readonly string[] s_certificate =
        ["--certificate-file", "--certificate-key-file", "--authority-file"];

    /// <summary>The variables of an application that the command uses.</summary>
    private static readonly string[] s_longVariables =
    [
        NodeVariables.LongName("ClusterId"),
        NodeVariables.LongName("Listen"),
        NodeVariables.LongName("SeedsFolder"),
        .. ConfiguredSecurity.Settings.Select(static name => NodeVariables.LongName($"Security:{name}")),
    ];

    private readonly ParsedCommandLine _line;
    private readonly Dictionary<string, string> _options;
    private readonly Func<string, string?> _environment;
    private readonly NodeVariables _variables;

    /// <summary>Reads the arguments.</summary>
    /// <exception cref="ToolException">The arguments are invalid.</exception>
    public Arguments(IReadOnlyList<string> args, Func<string, string?> environment)
    {
        _environment = environment;
        _variables = new NodeVariables(environment, MisspeltVariables.FindNames().Union(s_longVariables));
        if (args.Any(ClusterKey.IsIn))
        {
            throw ToolException.Usage(
                "Do not pass a cluster key as an argument, because every user of the machine can read it there. "
                + "Write the key to a file, and pass the file with --key-file.");
        }

        _line = new ParsedCommandLine(args);
        _options = _line.Options;
        if (!ShowsHelp && !ShowsVersion)
        {
            Check();
        }
    }

    public bool ShowsHelp => _options.ContainsKey("--help");

    public bool ShowsVersion => _options.ContainsKey("--version");

    public bool IsJson => _options.ContainsKey("--json");

    public bool ChecksSetting => _options.ContainsKey("--check");

    /// <inheritdoc cref="ParsedCommandLine.Command"/>
    public string Command => _line.Command;

    /// <summary>Gets a positional argument of the command; null if it was omitted.</summary>
    public string? this[int index] => _line.Values.ElementAtOrDefault(index);

    /// <summary>Gets a sentence for each variable that is misspelt.</summary>
    public IReadOnlyList<string> Warnings => _variables.WarningsWithoutConfiguration;

    public string ClusterId => FindNonEmptyOption("--cluster") is { } given ? CheckName("--cluster", given)
        : FindVariable("ClusterId") is var (variable, text) ? CheckName(variable, text)
        : "default";

    public string? Group => _options.TryGetValue("--group", out string? name) ? CheckName("--group", name) : null;

    public string CacheName => _options.TryGetValue("--name", out string? name) ? CheckName("--name", name) : "default";

    /// <summary>Gets the prefix of the cache keys to remove, as typed; null if there is none.</summary>
    public string? Prefix => _options.GetValueOrDefault("--prefix");

    public TimeSpan Timeout => FindNonEmptyOption("--timeout") is not { } text ? TimeSpan.FromSeconds(5)
        : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double seconds)
            && seconds is >= 0.001 and <= 86_400 ? TimeSpan.FromSeconds(seconds)
        : throw ToolException.Usage($"--timeout must be a number of seconds from 0.001 to 86400, not '{text}'.");

    public string FormatHelp() => _line.FormatHelp();

    /// <summary>Returns the addresses of the nodes to try, in order; at least one.</summary>
    public IReadOnlyList<NodeAddress> FindNodes() =>
        FindNonEmptyOption("--node") is { } given ? [ReadNode("--node", given)]
        : FindNonEmptyOption("--seeds-folder") is { } folder ? ListedNodes.Read(folder, ClusterId)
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
                ? throw ToolException.Usage("The path of a key or certificate file is empty.")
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
            : throw ToolException.Usage($"{place} must be an address such as 10.0.0.5:7400, not '{text}'.");

    private static string CheckName(string place, string name) => Protocol.NameRules.IsValid(name) ? name
        : throw ToolException.Usage(
            $"{place} must be a name made of letters, digits, '.', '_', '-' and ':', not '{name}'.");

    /// <summary>
    /// Returns the address of the local node, from the application's environment variables; null if it is unknown.
    /// </summary>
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
        string?[] certificate = [.. s_certificate.Select(FindNonEmptyOption)];
        bool hasCertificate = certificate.Any(static file => file is not null);
        string? keyFile = FindNonEmptyOption("--key-file");
        if (hasCertificate && (keyFile is not null || !certificate.All(static file => file is not null)))
        {
            throw ToolException.Usage(
                "To use a certificate, specify --certificate-file, --certificate-key-file and --authority-file, and "
                + "omit --key-file.");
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
    private string? FindNonEmptyOption(string option) =>
        _options.GetValueOrDefault(option)?.Trim() is { Length: > 0 } text ? text : null;

    /// <exception cref="ToolException">The command is invalid, or its options contradict each other.</exception>
    private void Check()
    {
        _line.CheckCommand();
        if (FindNonEmptyOption("--node") is not null && FindNonEmptyOption("--seeds-folder") is not null)
        {
            throw ToolException.Usage("Specify either --node or --seeds-folder, not both.");
        }

        if (_options.TryGetValue("--group", out string? group))
        {
            CheckName("--group", group);
        }

        if (Command == "cache clear" && (_options.ContainsKey("--all") == (Prefix is not null) || Prefix is "--all"))
        {
            throw ToolException.Usage(
                "Specify either --prefix TEXT or --all. With --all, all entries are removed and all sessions end.");
        }

        // A script's variable that is not set must not empty the cache.
        if (Prefix is "")
        {
            throw ToolException.Usage("--prefix is empty. To remove all entries and end all sessions, use --all.");
        }
    }
}
