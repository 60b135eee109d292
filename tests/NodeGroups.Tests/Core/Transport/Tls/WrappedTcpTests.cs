using System.Buffers;
using Microsoft.Extensions.Configuration;
using NodeGroups.Protocol;
using NodeGroups.Tests.Processes;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Keys and certificates of a node whose application wraps the TCP transport.</summary>
[NonParallelizable]
internal sealed class WrappedTcpTests
{
    private const string AllowInsecurePeers = "NODEGROUPS_ALLOW_INSECURE_PEERS";

    private static readonly string s_key = ClusterSecurity.CreateKey();
    private static readonly RpcMethod<string, string> s_who = RpcMethod.Create<string, string>("who");

    private static ClusterSecurity Key => ClusterSecurity.FromKey(s_key);

    private static TcpTransportFactory Tcp => TcpTransportFactory.Instance;

    [TearDown]
    public void RemoveVariables()
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", null);
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY_FILE", null);
        Environment.SetEnvironmentVariable(AllowInsecurePeers, null);
    }

    [Test]
    public async Task Key_should_admit_only_nodes_that_have_it([Values] bool isSetting, [Values] bool hasVariable)
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", hasVariable ? s_key : null);
        using FakeLoggers logs = new();
        WrappingTransport wrapper = new(Tcp);
        NodeOptions options = Options(isSetting ? null : Key, wrapper);
        options.LoggerFactory = logs;
        if (isSetting)
        {
            new ConfigurationBuilder().AddInMemoryCollection([new("Security:Key", s_key)]).Build().Bind(options);
        }

        await using Node node = await Node.StartAsync(options);
        Assert.That(logs.Warnings, Is.Empty);
        await using Node member = await JoinAsync(node, Key);
        await using TestNode stranger = await TestNode.OpenAsync(Tcp, 1, options.ClusterId);
        await stranger.Transport.SendAsync(node.Address, TestNode.Frame(1));

        using (Assert.EnterMultipleScope())
        {
            Assert.That((await stranger.NextAsync()).Signal, Is.EqualTo(PeerSignal.Rejected));
            Assert.That(wrapper.HasSent, Is.True);
            Assert.That(node.GetStatus().AcceptedKeys, Is.EqualTo(member.GetStatus().AcceptedKeys));
            Assert.That(node.Measured.TransportCounters?.BytesReceived, Is.Positive);
        }
    }

    [Test]
    public async Task Handler_should_see_the_name_in_the_certificate_of_its_caller()
    {
        using TestAuthority authority = new();
        await using Node node =
            await Node.StartAsync(Options(authority.Issue("shop", "nodes.example"), new WrappingTransport(Tcp)));
        await using Node caller = await JoinAsync(node, authority.Issue("billing", "nodes.example"));

        Assert.That(await CallAsync(caller, node), Does.Contain("billing"));
    }

    [Test]
    public async Task Frame_that_bypasses_tcp_should_be_dropped_unless_insecure_peers_are_allowed([Values] bool isAllowed)
    {
        // The frame is for another node, so the node counts it as misdirected if it reads it at all.
        ArrayBufferWriter<byte> probe = new();
        MessageCodec.Encode(new NodeId(8, 8), new Ping(1, []), probe);
        Queue<ReceivedFrame> bypass = new([new(new Peer(new NodeId(7, 7), new("stranger", 1)), probe.WrittenMemory)]);
        using FakeLoggers logs = new();
        NodeOptions options = Options(Key, new WrappingTransport(Tcp)
        {
            Deliver = received => bypass.TryDequeue(out ReceivedFrame first) ? [first, received] : [received],
        });
        options.Security!.AllowInsecurePeers = isAllowed;
        options.LoggerFactory = logs;

        await using Node node = await Node.StartAsync(options);
        await using Node member = await JoinAsync(node, Key);
        await node.FlushLogAsync();

        long dropped = isAllowed ? 0 : 1;
        Assert.That(node.Measured.Drops(), Has.Member(("not-admitted", dropped)).And.Member(("misdirected", 1 - dropped)));
        Assert.That(logs.Lines.GetSnapshot().Count(line => line.Id == 1442), Is.EqualTo(dropped));
    }

    /// <summary>Each run of the command is a new node, so a member may see that many.</summary>
    [Test]
    public async Task Connected_member_should_stay_admitted_when_later_nodes_displace_its_proof()
    {
        WrappingTransport wrapper = new(Tcp);
        await using Node node = await Node.StartAsync(Options(Key, wrapper));
        await using Node member = await JoinAsync(node, Key);
        PeerIdentities identities = ((TcpTransport)wrapper.Inner).Handshake.Identities;
        for (ulong later = 1; identities.KeyIdOf(member.Id) is not null; later++)
        {
            identities.Check(new NodeId(1, later), PeerProof.None);
        }

        await CallAsync(member, node);

        Assert.That(node.Measured.Drops(), Has.Member(("not-admitted", 0L)));
    }

    [Test]
    public void Start_should_fail_if_the_key_does_not_reach_the_tcp_transport(
        [Values] bool isTcp, [Values("code", "NODEGROUPS_KEY", "NODEGROUPS_KEY_FILE")] string source)
    {
        if (source != "code")
        {
            Environment.SetEnvironmentVariable(source, source == "NODEGROUPS_KEY" ? s_key : "cluster.key");
        }

        WrappingTransport wrapper = CreateWithCopiedContext(isTcp ? Tcp : new InMemoryNetwork());

        Assert.That(
            async () => await Node.StartAsync(Options(source == "code" ? Key : null, wrapper)),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains("pass its TransportContext")
                .And.Message.Contains(source == "code" ? "Security is set" : source));
        Assert.That((wrapper.IsDisposed, wrapper.HasSent), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task Transport_with_its_own_security_should_start_although_the_environment_has_a_key()
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", s_key);

        await using Node node = await Node.StartAsync(
            Options(ClusterSecurity.InsecurePlainText(), CreateWithCopiedContext(new InMemoryNetwork())));

        Assert.That(node.GetHealth().IsReady);
    }

    [Test]
    public async Task Key_only_in_the_environment_should_admit_only_nodes_that_have_it([Values] bool isFile)
    {
        using TemporaryFolder folder = new();
        await File.WriteAllTextAsync(folder.Path("key"), s_key);
        Environment.SetEnvironmentVariable(
            isFile ? "NODEGROUPS_KEY_FILE" : "NODEGROUPS_KEY", isFile ? folder.Path("key") : s_key);
        NodeOptions options = Options(security: null, new WrappingTransport(Tcp));

        await using Node node = await Node.StartAsync(options);
        await using Node member = await JoinAsync(node, Key);
        await using TestNode stranger = await TestNode.OpenAsync(Tcp, 1, options.ClusterId);
        await stranger.Transport.SendAsync(node.Address, TestNode.Frame(1));

        Assert.That((await stranger.NextAsync()).Signal, Is.EqualTo(PeerSignal.Rejected));
    }

    [TestCase("NODEGROUPS_KEY", "not a key")]
    [TestCase("NODEGROUPS_KEY_FILE", "missing.key")]
    public async Task Unusable_key_in_the_environment_should_fail_only_a_startup_with_tcp(string name, string value)
    {
        Environment.SetEnvironmentVariable(name, value);

        await using Node node =
            await Node.StartAsync(Options(security: null, new WrappingTransport(new InMemoryNetwork())));

        Assert.That(node.GetHealth().IsReady);
        Assert.That(
            async () => await Node.StartAsync(Options(security: null, new WrappingTransport(Tcp))),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains(name));
    }

    [Test]
    public async Task Node_that_allows_or_chooses_plain_text_should_meet_plain_nodes([Values] bool hasChosenPlainText)
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", s_key);
        Environment.SetEnvironmentVariable(AllowInsecurePeers, hasChosenPlainText ? null : "true");
        ClusterSecurity plain = ClusterSecurity.InsecurePlainText();

        await using Node node =
            await Node.StartAsync(Options(hasChosenPlainText ? plain : null, new WrappingTransport(Tcp)));
        await using Node released = await JoinAsync(node, plain);

        await CallAsync(node, released);
        await CallAsync(released, node);
        Assert.That(node.GetHealth(), Has.Property("IsReady").True);
    }

    [Test]
    public async Task Rejection_between_a_wrapper_and_a_plain_node_should_name_the_upgrade_step(
        [Values] bool isWrapperSeed)
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", s_key);
        using AwaitedLog log = new();
        NodeOptions wrapped = Options(security: null, new WrappingTransport(Tcp));
        NodeOptions released = Options(ClusterSecurity.InsecurePlainText(), factory: null);
        wrapped.LoggerFactory = log;
        await using Node seed = await Node.StartAsync(isWrapperSeed ? wrapped : released);
        NodeOptions joining = isWrapperSeed ? released : wrapped;
        joining.Seeds.Add(seed.Address);
        using CancellationTokenSource start = new();

        Task starting = Node.StartAsync(joining, start.Token).AsTask();
        string warning = (await log.FirstAsync(isWrapperSeed ? 1402 : 1013)).Message;
        await start.CancelAsync();
        Exception? error = Assert.CatchAsync<OperationCanceledException>(() => starting);

        Assert.That(warning, Does.Contain($"{AllowInsecurePeers}=true"));
        Assert.That(isWrapperSeed ? warning : error!.Message, Does.Contain($"{AllowInsecurePeers}=true"));
    }

    /// <summary>With a copy of the context, the node cannot tell which transport was opened.</summary>
    private static WrappingTransport CreateWithCopiedContext(ITransportFactory inner) => new(inner)
    {
        ChangeContext = given => new() { NodeId = given.NodeId, ClusterId = given.ClusterId, Listen = given.Listen },
    };

    private static NodeOptions Options(ClusterSecurity? security, ITransportFactory? factory)
    {
        NodeOptions options = TolerantOptions.Local();
        options.Security = security;
        options.TransportFactory = factory;
        return options;
    }

    private static ValueTask<Node> JoinAsync(Node seed, ClusterSecurity security)
    {
        NodeOptions options = Options(security, factory: null);
        options.Seeds.Add(seed.Address);
        return Node.StartAsync(options);
    }

    private static async Task<string> CallAsync(Node caller, Node served)
    {
        using IDisposable handler = served.Handle(s_who, (_, call, _) => ValueTask.FromResult(call.CallerName ?? ""));
        return await caller.CallAsync(served.Address, s_who, "");
    }
}
