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
    private const string HostRule = "is an IP address or a DNS name";
    private const string FlagRule = "must be true or false";

    public static IReadOnlyList<HostSetting> All { get; } =
    [
        new("ip", "--ip HOST", "Listen")
        {
            Help = "the address to listen at (default 127.0.0.1)",
            Rule = HostRule,
            Read = static (host, text) => host._options.Listen = SettingText.ReadHost(text, host._options.Listen.Port),
        },
        new("port", "--port N", "Listen")
        {
            Help = "the port; 0 for any free one (default 0)",
            Rule = "is a whole number from 0 to 65535",
            Read = static (host, text) =>
                host._options.Listen = new NodeAddress(host._options.Listen.Host, ReadNumber(text, 0, ushort.MaxValue)),
        },
        new("advertise", "--advertise HOST[:PORT]", "Advertise")
        {
            Help = "the address for other nodes; required with --ip 0.0.0.0 on machines with several\n"
                + "(default the address listened at)",
            Rule = $"{HostRule}, with or without a port",
            Read = static (host, text) => host._options.ReadAdvertise(text),
        },
        new("name", "--name NAME", "Name")
        {
            Help = "the node's name (default node)",
            Rule = NameRule,
            Read = static (host, text) => host._options.Name = ReadName(text),
        },
        new("cluster", "--cluster ID", "ClusterId")
        {
            Help = "the cluster's name (default default)",
            Rule = NameRule,
            Read = static (host, text) => host._options.ClusterId = ReadName(text),
        },
        new(KeyFile, "--key-file FILE", Kind: HostSettingKind.File)
        {
            Help = "the cluster key; nodes without it are refused\n"
                + "(default NODEGROUPS_KEY_FILE or NODEGROUPS_KEY in the environment; for certificates\n"
                + "of your own NodeGroups__Security__CertificateFile, __CertificateKeyFile, __AuthorityFile)",
            Rule = "is the name of a file",
            Read = static (host, text) => host._options.Security = ClusterSecurity.FromKeyFile(text),
        },
        new(Seeds, "--seed HOST:PORT", "Seeds", HostSettingKind.List)
        {
            Help = "a seed node to join through; may be repeated",
            Rule = "is host:port of a node, for example 10.0.0.5:7400",
            Read = static (host, text) =>
                host._options.Seeds.Add(SettingText.FindSeed(text) ?? throw new FormatException()),
        },
        new("seedsFolder", "--seeds-folder FOLDER", "SeedsFolder", HostSettingKind.Folder)
        {
            Help = "a folder that all nodes can write, through which they find each other",
            Rule = "is the name of a folder",
            Read = static (host, text) => host._options.SeedsFolder = text,
        },
        new("isSeed", "--is-seed", "IsSeed", HostSettingKind.Flag)
        {
            Help = "starts a cluster if no seed node answers, although none of them is this node",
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
            Rule = "is NAME=VALUE, for example role=worker",
            Read = static (host, text) => host.ReadTag(text),
        },
        new("zone", "--zone NAME", "Zone")
        {
            Help = "the node's site; messages cross to each other zone once",
            Rule = NameRule,
            Read = static (host, text) => host._options.Zone = ReadName(text),
        },
        new("dataFolder", "--data-folder FOLDER", "DataFolder", HostSettingKind.Folder)
        {
            Help = "stores shared values, so that they survive a restart of all nodes",
            Rule = "is the name of a folder",
            Read = static (host, text) => host._options.DataFolder = text,
        },
        new("startAction", "--start ACTION[=TEXT]")
        {
            Help = "a start action of this program, and its argument",
            Rule = "is a text",
            Read = static (host, text) => host._startAction = text,
        },
        new("startArgument", Syntax: null)
        {
            Rule = "is a text",
            Read = static (host, text) => host._startArgument = text,
        },
        new("joinTimeoutSeconds", "--join-timeout S", "JoinTimeout")
        {
            Help = "the time to join, in seconds (default 30)",
            Rule = "is a whole number from 1 to 86400, one day",
            Read = static (host, text) => host._options.JoinTimeout = TimeSpan.FromSeconds(ReadNumber(text, 1, 86_400)),
        },
        new("minimumMembers", "--minimum-members N", "MinimumMembers")
        {
            Help = "waits until N nodes see each other (default 1)",
            Rule = $"is a whole number from 1 to {ProtocolLimits.Members}",
            Read = static (host, text) => host._options.MinimumMembers = ReadNumber(text, 1, ProtocolLimits.Members),
        },
        new("readyFile", "--ready-file FILE", "ReadyFile")
        {
            Help = "a file that exists while the node is ready",
            Rule = "is the name of a file",
            Read = static (host, text) => host._options.ReadyFile = text,
        },
        new("stdin", "--stdin watch")
        {
            Help = "stops the node when standard input ends; ignore is the default",
            Rule = "is watch or ignore",
            Read = static (host, text) =>
                host._watchesInput = text is "watch" or "ignore" ? text == "watch" : throw new FormatException(),
        },
        new("allowRemoteStop", "--allow-remote-stop", "Processes:AllowRemoteStop", HostSettingKind.Flag)
        {
            Help = "lets other members stop this node",
            Rule = FlagRule,
            Read = static (host, text) => host._options.Processes.AllowRemoteStop = SettingText.ReadFlag(text),
        },
        new("allowInsecurePeers", "--allow-insecure-peers", AllowInsecurePeersOption, HostSettingKind.Flag)
        {
            Help = "accepts nodes without a key, while you introduce one",
            Rule = FlagRule,
            Read = static (host, text) => host._options.AllowsInsecurePeers = SettingText.ReadFlag(text),
        },
    ];

    /// <summary>Gets the names of all settings.</summary>
    public static IReadOnlyCollection<string> Names => [.. All.Select(static one => one.Name).Order()];

    public static HostSetting Get(string name) => All.First(one => one.Name == name);

    public static HostSetting? FindByArgument(string argument) => All.FirstOrDefault(one => one.Argument == argument);
}
