using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Processes;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>A node that other machines could reach starts only with a key, or if its user has opted out.</summary>
[NonParallelizable]
internal sealed class ExposedNodeTests
{
    private const string OptOut = SecurityChoice.AllowInsecurePeersVariable;

    [TearDown]
    public void RemoveVariables()
    {
        Environment.SetEnvironmentVariable(OptOut, null);
        Environment.SetEnvironmentVariable(SecurityChoice.KeyVariable, null);
    }

    [TestCase("0.0.0.0:0", "127.0.0.1:0", "0.0.0.0:0")]
    [TestCase("[::]:0", "[::1]:0", "[::]:0")]
    [TestCase("192.0.2.1:7400", null, "192.0.2.1:7400")]
    [TestCase("web-1.invalid:7400", null, "web-1.invalid:7400")]
    [TestCase("127.0.0.1:0", "192.0.2.1:7400", "192.0.2.1:7400")]
    [TestCase("localhost:0", "web-1.invalid:7400", "web-1.invalid:7400")]
    public void Node_without_a_key_should_not_start_at_an_address_other_than_loopback(
        string listen, string? advertise, string exposed)
    {
        NodeOptions options = new()
        {
            Listen = NodeAddress.Parse(listen),
            Advertise = advertise is null ? null : NodeAddress.Parse(advertise),
        };

        Assert.That(
            async () => await Node.StartAsync(options),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains($"reach {exposed} ")
                .And.Message.Contains("nodegroups key new").And.Message.Contains($"{OptOut}=true"));
    }

    [TestCase("127.0.0.1:0", null)]
    [TestCase("localhost:0", null)]
    [TestCase("127.0.0.1:0", "LOCALHOST:0")]
    [TestCase("127.0.0.1:0", "127.0.0.2:0")]
    [TestCase("127.0.0.1:0", "[::1]:0")]
    public async Task Node_without_a_key_should_start_on_loopback_without_a_warning(string listen, string? advertise)
    {
        using FakeLoggers logs = new();

        await using Node node = await Node.StartAsync(new NodeOptions
        {
            Listen = NodeAddress.Parse(listen),
            Advertise = advertise is null ? null : NodeAddress.Parse(advertise),
            LoggerFactory = logs,
        });

        await node.FlushLogAsync();
        Assert.That(logs.Warnings, Is.Empty);
    }

    [Test]
    public async Task Every_way_to_start_should_demand_a_key(
        [Values("host", "services", "stand-alone", "wrapper", "child", "opt-out is false")] string way)
    {
        Environment.SetEnvironmentVariable(OptOut, way == "opt-out is false" ? "false" : null);

        Assert.That(await FindErrorAsync(way), Does.Contain("has no cluster key").And.Contain($"{OptOut}=true"));
    }

    [Test]
    public void Wrapper_that_copies_its_context_should_be_told_to_pass_the_original()
    {
        NodeOptions options = new();
        Expose(options);
        options.TransportFactory = new WrappingTransport(TcpTransportFactory.Instance)
        {
            ChangeContext = given =>
                new() { NodeId = given.NodeId, ClusterId = given.ClusterId, Listen = given.Listen },
        };

        Assert.That(
            async () => await Node.StartAsync(options),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains("original TransportContext"));
    }

    [Test]
    public async Task Node_and_its_child_should_start_with_a_key_or_an_opt_out(
        [Values("key", "code", "variable", "setting", "argument")] string way)
    {
        NodeOptions options = way switch
        {
            "code" => new() { Security = ClusterSecurity.InsecurePlainText() },
            "setting" => Programs.Application(Programs.Variables("NodeGroups__Security__AllowInsecurePeers=true")),
            "argument" => Programs.Host([], "--allow-insecure-peers"),
            _ => new(),
        };
        Environment.SetEnvironmentVariable(OptOut, way == "variable" ? "true" : null);
        Environment.SetEnvironmentVariable(
            SecurityChoice.KeyVariable, way == "key" ? ClusterSecurity.CreateKey() : null);
        Expose(options);
        options.Processes.Launcher = NodeLaunchers.InProcess(new NodeHostOptions());

        await using Node node = await Node.StartAsync(options);
        RemoveVariables();
        await node.SpawnManyAsync([new NodeProcessOptions()]);

        Assert.That(node.All.View.Members, Has.Count.EqualTo(2));
        Assert.That(node.GetStatus().AcceptedKeys.Contains(PeerProof.Plain), Is.EqualTo(way != "key"));
    }

    [Test]
    public async Task Wrapper_should_follow_the_opt_out()
    {
        Environment.SetEnvironmentVariable(OptOut, "true");
        NodeOptions options = new() { TransportFactory = new WrappingTransport(TcpTransportFactory.Instance) };
        Expose(options);

        await using Node node = await Node.StartAsync(options);

        Assert.That(node.GetStatus().AcceptedKeys, Is.EqualTo([PeerProof.Plain]));
    }

    private static void Expose(NodeOptions options) =>
        (options.Listen, options.Advertise) = (new NodeAddress("0.0.0.0", 0), NodeAddress.Loopback());

    private static async Task<string?> FindErrorAsync(string way)
    {
        NodeOptions options = new();
        switch (way)
        {
            case "host":
                HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
                builder.Services.AddNodeGroups(Expose);
                using (IHost host = builder.Build())
                {
                    return Assert.ThrowsAsync<NodeOptionsException>(() => host.StartAsync())?.Message;
                }

            case "services":
                IServiceCollection services = new ServiceCollection().AddNodeGroups(Expose);
                await using (ServiceProvider provider = services.BuildServiceProvider())
                {
                    return Assert.ThrowsAsync<NodeOptionsException>(() => provider.StartNodeAsync())?.Message;
                }

            case "stand-alone":
                using (StringWriter error = new())
                {
                    NodeHostOptions stopsAtOnce = new() { Error = error, OnStart = (node, _) => node.DisposeAsync() };
                    int code = await NodeHost.RunAsync(["--ip=0.0.0.0", "--advertise=127.0.0.1"], stopsAtOnce);
                    Assert.That(code, Is.EqualTo(NodeExitCode.Usage));
                    return error.ToString();
                }

            case "child":
                options.Processes.Launcher = NodeLaunchers.InProcess(new NodeHostOptions());
                await using (Node parent = await Node.StartAsync(options))
                {
                    NodeProcessOptions child = new() { Listen = new NodeAddress("0.0.0.0", 0) };
                    return Assert.CatchAsync(async () => await parent.SpawnManyAsync([child]))?.Message;
                }

            default:
                Expose(options);
                options.TransportFactory =
                    way == "wrapper" ? new WrappingTransport(TcpTransportFactory.Instance) : null;
                return Assert.ThrowsAsync<NodeOptionsException>(async () => await Node.StartAsync(options))?.Message;
        }
    }
}
