using NodeGroups.Protocol;

namespace NodeGroups.Processes;

/// <content>Each setting is declared here, once for arguments, configuration, variables and the help.</content>
internal sealed partial class HostSettings
{
    public const string Seeds = "seeds";
    public const string Groups = "groups";
    public const string KeyFile = "keyFile";
    public const string Tags = "tags";
    public const string AllowInsecurePeersOption = "Security:AllowInsecurePeers";

    private const string NameRule = $"must have {NodeOptionsValidator.NameRule}";
    private const string HostRule = "must be an IP address or a DNS name";
    private const string FlagRule = "must be true or false";

    public static IReadOnlyList<HostSetting> All { get; } =
    [
        new("ip", "--ip HOST", "Listen")
        {
            Help = "the address to listen on (default: 127.0.0.1)",
            Rule = HostRule,
            Read = static (host, text) => host._options.Listen = SettingText.ReadHost(text, host._options.Listen.Port),
        },
        new("port", "--port N", "Listen")
        {
            Help = "the port to listen on; 0 means any free port (default: 0)",
            Rule = "must be a whole number from 0 to 65535",
            Read = static (host, text) =>
                host._options.Listen = new NodeAddress(host._options.Listen.Host, ReadNumber(text, 0, ushort.MaxValue)),
        },
        new("advertise", "--advertise HOST[:PORT]", "Advertise")
        {
            Help = "the address at which other nodes reach this node (default: the listening address);\n"
                + "required with --ip 0.0.0.0 on a machine with several addresses",
            Rule = $"{HostRule}, with or without a port",
            Read = static (host, text) => host._options.ReadAdvertise(text),
        },
        new("name", "--name NAME", "Name")
        {
            Help = "the node's name (default: \"node\")",
            Rule = NameRule,
            Read = static (host, text) => host._options.Name = ReadName(text),
        },
        new("cluster", "--cluster ID", "ClusterId")
        {
            Help = "the cluster ID (default: \"default\")",
            Rule = NameRule,
            Read = static (host, text) => host._options.ClusterId = ReadName(text),
        },
        new(KeyFile, "--key-file FILE", Kind: HostSettingKind.File)
        {
            Help = "the file with the cluster key; nodes without the key are rejected\n"
                + "(default: the environment variable NODEGROUPS_KEY_FILE or NODEGROUPS_KEY);\n"
                + "to use your own certificates, set NodeGroups__Security__CertificateFile,\n"
                + "__CertificateKeyFile and __AuthorityFile",
            Rule = "must be the path of a file",
            Read = static (host, text) => host._options.Security = ClusterSecurity.FromKeyFile(text),
        },
        new(Seeds, "--seed HOST:PORT", "Seeds", HostSettingKind.List)
        {
            Help = "a seed node to join through; may be repeated",
            Rule = "must be the host:port of a node, for example 10.0.0.5:7400",
            Read = static (host, text) =>
                host._options.Seeds.Add(SettingText.FindSeed(text) ?? throw new FormatException()),
        },
        new("seedsFolder", "--seeds-folder FOLDER", "SeedsFolder", HostSettingKind.Folder)
        {
            Help = "a shared, writable folder through which the nodes find each other",
            Rule = "must be the path of a folder",
            Read = static (host, text) => host._options.SeedsFolder = text,
        },
        new("isSeed", "--is-seed", "IsSeed", HostSettingKind.Flag)
        {
            Help = "starts a cluster if no seed node responds, even if this node is not listed as a seed",
            Rule = FlagRule,
            Read = static (host, text) => host._options.IsSeed = SettingText.ReadFlag(text),
        },
        new(Groups, "--group NAME", Kind: HostSettingKind.List)
        {
            Help = "a live group to join; may be repeated",
            Rule = NameRule,
            Read = static (host, text) => host.Join(text, strategy: null, fanout: null),
        },
        new(Tags, "--tag NAME=VALUE", Kind: HostSettingKind.List)
        {
            Help = "a tag that all members see; may be repeated",
            Rule = "must be NAME=VALUE, for example role=worker",
            Read = static (host, text) => host.ReadTag(text),
        },
        new("zone", "--zone NAME", "Zone")
        {
            Help = "the node's site or availability zone; messages cross to each other zone only once",
            Rule = NameRule,
            Read = static (host, text) => host._options.Zone = ReadName(text),
        },
        new("dataFolder", "--data-folder FOLDER", "DataFolder", HostSettingKind.Folder)
        {
            Help = "the folder that stores shared values, so that they survive a restart of all nodes",
            Rule = "must be the path of a folder",
            Read = static (host, text) => host._options.DataFolder = text,
        },
        new("startAction", "--start ACTION[=TEXT]")
        {
            Help = "a start action of this program, and its argument",
            Rule = "must be a string",
            Read = static (host, text) => host._startAction = text,
        },
        new("startArgument", Syntax: null)
        {
            Rule = "must be a string",
            Read = static (host, text) => host._startArgument = text,
        },
        new("joinTimeoutSeconds", "--join-timeout S", "JoinTimeout")
        {
            Help = "how long to try to join the cluster, in seconds (default: 30)",
            Rule = "must be a whole number from 1 to 86400 (one day)",
            Read = static (host, text) => host._options.JoinTimeout = TimeSpan.FromSeconds(ReadNumber(text, 1, 86_400)),
        },
        new("minimumMembers", "--minimum-members N", "MinimumMembers")
        {
            Help = "waits at startup until N nodes see each other (default: 1)",
            Rule = $"must be a whole number from 1 to {ProtocolLimits.Members}",
            Read = static (host, text) => host._options.MinimumMembers = ReadNumber(text, 1, ProtocolLimits.Members),
        },
        new("readyFile", "--ready-file FILE", "ReadyFile")
        {
            Help = "a file that exists while the node is ready",
            Rule = "must be the path of a file",
            Read = static (host, text) => host._options.ReadyFile = text,
        },
        new("stdin", "--stdin watch")
        {
            Help = "shuts the node down when standard input is closed (default: ignore)",
            Rule = "must be watch or ignore",
            Read = static (host, text) =>
                host._watchesInput = text is "watch" or "ignore" ? text == "watch" : throw new FormatException(),
        },
        new("allowRemoteStop", "--allow-remote-stop", "Processes:AllowRemoteStop", HostSettingKind.Flag)
        {
            Help = "lets other members shut this node down",
            Rule = FlagRule,
            Read = static (host, text) => host._options.Processes.AllowRemoteStop = SettingText.ReadFlag(text),
        },
        new("allowInsecurePeers", "--allow-insecure-peers", AllowInsecurePeersOption, HostSettingKind.Flag)
        {
            Help = "accepts nodes without a key, and lets this node run without one at any address",
            Rule = FlagRule,
            Read = static (host, text) => host._options.AllowsInsecurePeers = SettingText.ReadFlag(text),
        },
    ];

    /// <summary>Gets the names of all settings.</summary>
    public static IReadOnlyCollection<string> Names => [.. All.Select(static one => one.Name).Order()];

    public static HostSetting Get(string name) => All.First(one => one.Name == name);

    public static HostSetting? FindByArgument(string argument) => All.FirstOrDefault(one => one.Argument == argument);
}
