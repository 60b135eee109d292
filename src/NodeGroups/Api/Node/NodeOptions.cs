using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Options of a node. <see cref="Node.StartAsync"/> copies them, so later changes have no effect.</summary>
/// <remarks>Start with <see cref="Lan"/> (the defaults), <see cref="Wan"/> or <see cref="Local"/>.</remarks>
public sealed partial class NodeOptions
{
    private IList<NodeAddress> _seeds = [];
    private IList<ISeedSource> _seedSources = [];
    private IDictionary<string, ServiceFactory> _services = new Dictionary<string, ServiceFactory>();
    private IDictionary<string, string> _tags = new Dictionary<string, string>();
    private IList<GossipStrategy> _strategies = [];

    /// <summary>Gets or sets the node's name, for people and logs; it need not be unique. <c>AddNodeGroups</c> names a node
    /// that has no name after its machine and port, such as <c>web-1:7400</c>.</summary>
    /// <value><c>node</c> by default. <c>AddNodeGroups</c> names a node that has no name after its machine and port:
    /// <c>web-1:7400</c>. See <see cref="NameRules"/>.</value>
    public string Name
    {
        get;
        set => (field, HasName) = (value, true);
    } = "node";

    /// <summary>Gets or sets the <see href="../docs/deployment.md#ports-and-addresses">address to listen at</see>. Port 0 is
    /// any free port, and <c>0.0.0.0</c> or <c>[::]</c> is all interfaces. Other machines cannot reach the default.</summary>
    /// <value>Any free port of <c>127.0.0.1</c> by default. Port 0 is any free port. <c>0.0.0.0</c> and <c>::</c> are
    /// all interfaces, and require <see cref="Advertise"/> on machines with several addresses.</value>
    public NodeAddress Listen { get; set; } = NodeAddress.Loopback();

    /// <summary>Gets or sets the address at which other nodes reach this one. Set it behind address translation, or if the node
    /// listens at all interfaces of a machine with several addresses.</summary>
    /// <value>Null by default: other nodes use the address listened at, or the machine's only one if the node listens
    /// at all interfaces. Port 0 is the port listened at.</value>
    public NodeAddress? Advertise
    {
        get;
        set => (field, AdvertisedText) = (value, null);
    }

    /// <summary>Gets the addresses of the seed nodes. All nodes can have the same list. A node without any seed node starts a
    /// cluster of its own.</summary>
    /// <value>Empty by default: the node starts its own cluster.</value>
    /// <remarks>A node can be its own seed. It then starts a cluster if no other seed node answers within 5 seconds, or
    /// half of <see cref="JoinTimeout"/> if that is less. It waits for four fifths of <see cref="JoinTimeout"/> while
    /// a name or a source suggests that a cluster may be running. It continues to query the seed nodes, so clusters that
    /// started apart become one within about 10 seconds of the first contact. A name stands for all its IP addresses,
    /// and is resolved again and again.</remarks>
    public IList<NodeAddress> Seeds
    {
        get => _seeds;
        init => _seeds = value;
    }

    /// <summary>Gets or sets the configuration section of <see cref="Seeds"/>. For the configuration binder only: it
    /// accepts one text in place of a list, and reports invalid addresses.</summary>
    /// <value>Null if the options do not come from a configuration.</value>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [ConfigurationKeyName(nameof(Seeds))]
    public IConfigurationSection? SeedsSection
    {
        get;
        set
        {
            field = value;
            if (value is not null)
            {
                _seeds = ConfiguredSeeds.AddTo(_seeds, value);
                UnreadableSeeds = ConfiguredSeeds.FindProblems(value);
            }
        }
    }

    /// <summary>Gets sources of seed nodes that change or are not known in advance: <c>SeedSource.File(path)</c>, or your own
    /// <c>ISeedSource</c>.</summary>
    /// <value>None by default.</value>
    public IList<ISeedSource> SeedSources
    {
        get => _seedSources;
        init => _seedSources = value;
    }

    /// <summary>Gets or sets the path of a <see href="../docs/configuration.md#key-files-and-seeds-files">file with further
    /// seed nodes</see>. In code, add <c>SeedSource.File</c> to <c>SeedSources</c> instead.</summary>
    /// <value>Null by default: none.</value>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? SeedsFile { get; set; }

    /// <summary>Gets or sets a <see href="../docs/deployment.md#a-seeds-folder">folder that all instances can write</see>,
    /// through which they find each other.</summary>
    /// <value>Null by default: none. A missing folder is created.</value>
    /// <remarks>Every such node is a seed node. One that finds no running node starts a cluster at once, unless it has
    /// other seed nodes, too. The folder gives no trust: only the cluster key decides who joins.</remarks>
    public string? SeedsFolder { get; set; }

    /// <summary>Gets or sets a value indicating whether the node may
    /// <see href="../docs/deployment.md#a-name-that-lists-only-ready-instances">start alone</see> although no seed address
    /// leads to itself.</summary>
    /// <value>False by default.</value>
    /// <remarks>Nodes that have started alone merge when they find each other. Until then, they are like the parts of a
    /// split network, and each does all the owned work.</remarks>
    public bool IsSeed { get; set; }

    /// <summary>Gets or sets the version that the node's status shows to people. Without it, the status shows the version of
    /// the program's assembly.</summary>
    /// <value>Null by default: the version of the program's assembly.</value>
    public string? ApplicationVersion { get; set; }

    /// <summary>Gets or sets the name of the node's site or availability zone, so that messages
    /// <see href="../docs/large-clusters.md#zones">cross to each other zone once</see>, and another zone confirms shared
    /// values.</summary>
    /// <value>Null by default. For names, see <see cref="NameRules"/>.</value>
    /// <remarks>Set it where the links between zones are thin or cost money. A publisher uploads one copy for each zone, so
    /// it gets less through where its own upload is the limit. Members see the zone as the tag
    /// <c>nodegroups.zone</c>.</remarks>
    public string? Zone { get; set; }

    /// <summary>Gets the <see href="../docs/groups.md#tags">tags</see> with which the node starts, by name. All nodes see them
    /// in <c>Member.Tags</c>.</summary>
    /// <value>None by default. At most 32, with 1 KiB of names and values. For names, see
    /// <see cref="NameRules"/>.</value>
    public IDictionary<string, string> Tags
    {
        get => _tags;
        init => _tags = value;
    }

    /// <summary>Gets or sets the <see href="../docs/values.md#the-data-folder">folder</see> in which the node stores shared
    /// values, so that they survive a restart of all nodes.</summary>
    /// <value>Null by default: values are only in memory. A missing folder is created.</value>
    /// <remarks>Each node needs a folder of its own, on a local disk. Not every node needs one.</remarks>
    public string? DataFolder { get; set; }

    /// <summary>Gets or sets the cluster's name. Nodes with different names refuse each other, which keeps test and production
    /// apart. It is not a secret.</summary>
    /// <value><c>default</c> by default. See <see cref="NameRules"/>.</value>
    public string ClusterId { get; set; } = "default";

    /// <summary>Gets or sets how long the start tries to join. After that, it throws <c>JoinFailedException</c>. A seed node
    /// that <see href="../docs/reference/lifecycle.md#startup">cannot tell whether a cluster runs</see> starts alone after
    /// four fifths of it. The time in the <see href="../docs/large-clusters.md#many-nodes-at-once">queue of a seed node</see>
    /// does not count.</summary>
    /// <value>30 seconds by default; at most one day.</value>
    public TimeSpan JoinTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets or sets how many members the start waits for, this node included. The start fails if it finds too few
    /// within <c>JoinTimeout</c>.</summary>
    /// <value>1 by default: it does not wait. At most 65,536.</value>
    /// <remarks>Nodes that are still waiting count, too, so all can start at the same time. If the value is more than half of a
    /// fixed number of nodes, a network failure cannot make them start as two clusters.</remarks>
    public int MinimumMembers { get; set; } = 1;

    /// <summary>Gets or sets the path of a file that exists while the node is ready, for platforms that cannot query its
    /// health.</summary>
    /// <value>Null by default: none.</value>
    public string? ReadyFile { get; set; }

    /// <summary>Gets or sets a number that fixes the protocol's random choices, such as which member to probe. The node's id
    /// and the network's timing still vary, so it does not make a run repeatable.</summary>
    /// <value>Null by default: a random one.</value>
    /// <remarks>To replay a run, use a test cluster.</remarks>
    public ulong? RandomSeed { get; set; }

    /// <summary>Gets or sets the timing of failure detection and of membership updates.</summary>
    /// <value>The defaults of <see cref="MembershipSettings"/>, for a local network.</value>
    public MembershipSettings Membership { get; set; } = new();

    /// <summary>Gets or sets the limits and timing of gossip.</summary>
    /// <value>The defaults of <see cref="GossipSettings"/>.</value>
    public GossipSettings Gossip { get; set; } = new();

    /// <summary>Gets or sets the options of <c>all</c> and of groups that are joined or defined without
    /// options.</summary>
    /// <value>The defaults of <see cref="GroupOptions"/>.</value>
    public GroupOptions GroupDefaults { get; set; } = new();

    /// <summary>Gets or sets how many <see href="../docs/calls.md#write-handlers">handlers</see> run at a time. Further calls
    /// wait.</summary>
    /// <value>256 by default; 1 to 65,536.</value>
    /// <remarks>
    /// <para>A handler that awaits a call still counts. But calls that handlers make can use its place meanwhile, so
    /// handlers that call each other cannot block each other.</para>
    /// <para>If the limit is reached, calls from other handlers can use another eighth of it, and methods with few
    /// running handlers a further eighth. The library's own methods have a separate limit of 256.</para>
    /// </remarks>
    public int HandlerConcurrencyLimit { get; set; } = 256;

    /// <summary>Gets or sets how many calls can wait for a handler. Further calls end as <c>Busy</c>, and further calls from
    /// <c>GossipCallAsync</c> are dropped. With the default, their arguments can take an eighth of a
    /// <see href="../docs/reference/limits.md#memory">small heap</see>.</summary>
    /// <value>16,384 by default; up to 1,048,576.</value>
    public int HandlerQueueLimit { get; set; } = UsualHandlerQueueLimit;

    internal static int UsualHandlerQueueLimit => 16_384;

    /// <summary>Gets or sets how many <see href="../docs/calls.md#callbacks">callbacks</see> the node can have. Creating one
    /// more throws <c>InvalidOperationException</c>.</summary>
    /// <value>16,384 by default; up to 1,048,576.</value>
    public int CallbackLimit { get; set; } = 16_384;

    /// <summary>Gets or sets how long a callback stays valid if you create or renew it without a time of its own.</summary>
    /// <value>10 minutes by default.</value>
    public TimeSpan CallbackLease { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Gets the <see href="../docs/services.md">services</see> that this node offers, so that a group can activate
    /// them by name.</summary>
    /// <value>None by default.</value>
    public IDictionary<string, ServiceFactory> Services
    {
        get => _services;
        init => _services = value;
    }

    /// <summary>Gets your own <see href="../docs/strategies.md">gossip strategies</see>, so that the options of a group can
    /// name them.</summary>
    /// <value>None by default. The library's strategies are always known.</value>
    public IList<GossipStrategy> Strategies
    {
        get => _strategies;
        init => _strategies = value;
    }

    /// <summary>Gets or sets how many <see href="../docs/services.md#schedules">schedules</see> the node runs, over all groups.
    /// It refuses further ones.</summary>
    /// <value>256 by default; up to 65,536.</value>
    public int ScheduleLimit { get; set; } = 256;

    /// <summary>Gets or sets how many received messages and commands of the application can wait for the node to process them.
    /// Beyond that, their senders wait.</summary>
    /// <value>65,536 by default; 64 to 16,777,216.</value>
    public int InboxLimit { get; set; } = 65_536;

    /// <summary>Gets or sets the key or certificates, which have to match on all nodes. In code, assign
    /// <c>ClusterSecurity.FromKey</c>, <c>FromKeyFile</c> or <c>FromCertificates</c>, which wins over the environment and the
    /// configuration.</summary>
    /// <value>Null by default: the key in <c>NODEGROUPS_KEY_FILE</c> or <c>NODEGROUPS_KEY</c> applies, then the section
    /// <c>Security</c> of a configuration that is bound to the options. Without any, connections are not
    /// encrypted.</value>
    [ConfigurationKeyName("(set by code)")] // the binder cannot create one
    public ClusterSecurity? Security { get; set; }

    /// <summary>Sets the configuration section of <see cref="Security"/>. For the configuration binder only.</summary>
    /// <value>Always null: the section can have a key.</value>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [ConfigurationKeyName(nameof(Security))]
    public IConfigurationSection? SecuritySection
    {
        get => null;
        set => ConfiguredSecurity =
            value?.Exists() == true ? new(value, ConfiguredSecurity, ContentRoot) : ConfiguredSecurity;
    }

    /// <summary>Gets or sets a function that decides whether a caller may change groups, services and schedules here, stop this
    /// node, or start processes on it. Without it, members may do <see href="../docs/security.md#who-can-do-what">all that the
    /// other options allow</see>.</summary>
    /// <value>Null by default: every member can do what the other options allow. So can tools, unless nodes have
    /// certificates of their own.</value>
    /// <remarks>
    /// <para>Other nodes need its permission to change groups, services and schedules here, to stop this node, and to
    /// start processes on it. Tools need it to call and message other members through this node.</para>
    /// <para>The function can be called twice for one request. If it throws, the request is refused. Members of a group
    /// share its services and schedules: if one refuses a change, none makes it.</para>
    /// </remarks>
    public Func<CallContext, bool>? Authorize { get; set; }

    /// <summary>Gets or sets the limits of the transport.</summary>
    /// <value>The defaults of <see cref="TransportLimits"/>.</value>
    public TransportLimits Transport { get; set; } = new();

    /// <summary>Gets or sets the limits of child nodes, and whether other nodes can stop this one or spawn children on
    /// it.</summary>
    /// <value>The defaults of <see cref="ProcessSettings"/>: other nodes can do neither.</value>
    public ProcessSettings Processes { get; set; } = new();

    /// <summary>Gets or sets a replacement for TCP, such as an
    /// <see href="../docs/testing.md#real-nodes-in-memory"><c>InMemoryNetwork</c></see> or
    /// <see href="../docs/transports.md">your own transport</see>.</summary>
    /// <value>Null by default: TCP.</value>
    /// <remarks>A factory of your own can use a key or certificates only if it wraps the TCP
    /// transport.</remarks>
    public ITransportFactory? TransportFactory { get; set; }

    /// <summary>Gets or sets the node's clock. With a clock that has timestamps of its own, publishers
    /// <see href="../docs/reference/delivery.md#back-pressure">do not wait for confirmations</see>.</summary>
    /// <value>The system's clock by default.</value>
    /// <remarks>A few waits of the start and the stop follow the system's clock nevertheless, and so does the node's
    /// check of the thread pool. A test that advances the clock by hand must also do so while it stops a node with
    /// running handlers.</remarks>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>Gets or sets where the node logs. The default discards everything; <c>AddNodeGroups</c> uses the application's
    /// logging. Each line starts with the node's name and short id, as the field <c>Node</c>.</summary>
    /// <value>A factory that discards everything by default.</value>
    public ILoggerFactory LoggerFactory { get; set; } = NullLoggerFactory.Instance;

    /// <summary>Registers the handler of a method before the node joins, so that the first call finds it.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler; see <see cref="INode.Handle"/>. It can run before
    /// <see cref="Node.StartAsync"/> returns.</param>
    /// <exception cref="InvalidOperationException">The method already has a handler in these options.</exception>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public void Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(handler);
        ReservedNames.ThrowIfReserved(method.Name);
        if (!Handlers.TryAdd(method.Name, target => target.Set(method, handler)))
        {
            throw new InvalidOperationException($"The method '{method.Name}' has a handler in these options already.");
        }
    }

    /// <summary>Validates all options. <see cref="Node.StartAsync"/> does so, too.</summary>
    /// <exception cref="NodeOptionsException">Some options are not valid; <see cref="NodeOptionsException.Problems"/>
    /// lists them all.</exception>
    public void Validate() => NodeOptionsValidator.Validate(this);
}
