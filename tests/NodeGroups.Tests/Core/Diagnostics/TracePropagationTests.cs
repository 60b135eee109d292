using System.Diagnostics;
using NodeGroups.Tests.Processes;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>What OpenTelemetry exports of calls and messages that cross nodes.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[NonParallelizable]
internal sealed class TracePropagationTests : IDisposable
{
    private static readonly RpcMethod<string, string> s_echo = RpcMethod.Create<string, string>("test.echo");
    private static readonly RpcMethod<string, string> s_relay = RpcMethod.Create<string, string>("test.relay");

    private readonly ActivitySource _application = new("application");
    private readonly List<Activity> _spans = [];
    private readonly TracerProvider _exporting;

    public TracePropagationTests()
    {
        _exporting = Sdk.CreateTracerProviderBuilder()
            .AddSource(NodeGroupsTelemetry.SourceName, "application")
            .AddInMemoryExporter(_spans)
            .Build();
    }

    public void Dispose()
    {
        _exporting.Dispose();
        _application.Dispose();
    }

    [Test]
    [Category("Slow")]
    public async Task Trace_should_pass_through_a_process_without_a_listener()
    {
        await using SpawnFixture fixture = new();
        Node first = await fixture.StartAsync("first");
        Node last = await fixture.StartAsync("last");
        last.Handle(s_echo, (text, _, _) => ValueTask.FromResult(text));
        NodeProcess middle = await first.SpawnAsync(
            SpawnFixture.Child("relay", last.Address.ToString()), fixture.Token);

        await first.CallAsync(middle.Address, s_relay, "hello", null, fixture.Token);

        Activity call = _spans.Single(span => span.OperationName == s_relay.Name);
        Activity handled = _spans.Single(span => span.OperationName == s_echo.Name);
        Assert.That(
            (handled.TraceId, handled.ParentSpanId, handled.Kind, call.Kind),
            Is.EqualTo((call.TraceId, call.SpanId, ActivityKind.Server, ActivityKind.Client)));
    }

    [Test]
    public async Task Call_should_name_both_ends_and_the_outcome()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(s_echo, (text, _, _) => text.Length > 0
            ? ValueTask.FromResult(text)
            : throw new InvalidOperationException());

        await nodes[0].CallAsync(nodes[1].Address, s_echo, "hello", null, cluster.Token);
        await nodes[0].All.CallAllAsync(s_echo, "", null, cluster.Token);

        Activity[] calls = [.. _spans.Where(span => span.Kind == ActivityKind.Client)];
        Activity[] runs = [.. _spans.Where(span => span.Kind == ActivityKind.Server)];
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Describe(calls[0]), Is.EqualTo(
                "rpc.system.name=nodegroups rpc.method=test.echo server.address=n1 server.port=7400 "
                + "rpc.status_code=Replied"));
            Assert.That(Describe(runs[0]), Is.EqualTo(
                "rpc.system.name=nodegroups rpc.method=test.echo network.peer.address=n0 rpc.status_code=Replied"));
            Assert.That(calls.Select(Describe), Has.One.EqualTo(
                "rpc.system.name=nodegroups rpc.method=test.echo nodegroups.group=all server.address=n0 "
                + "server.port=7400 rpc.status_code=UnknownService error.type=UnknownService"));
            Assert.That(Describe(runs[1]), Is.EqualTo(
                "rpc.system.name=nodegroups rpc.method=test.echo nodegroups.group=all network.peer.address=n0 "
                + "rpc.status_code=HandlerFailed error.type=HandlerFailed"));
            Assert.That(
                (runs[1].Status, runs[1].StatusDescription),
                Is.EqualTo((ActivityStatusCode.Error, nameof(InvalidOperationException))));
        }
    }

    [Test]
    public async Task Publication_in_an_activity_should_be_tied_to_the_runs_of_its_handlers()
    {
        MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        using Gathering arrived = new(nodes.Length);
        foreach (Node node in nodes)
        {
            node.Handle(Methods.Count, async (_, _, token) => await arrived.MeetAsync(token));
        }

        await nodes[0].All.GossipAsync(Methods.Numbers, 1, cluster.Token);
        RumorId message;
        RumorId invocation;
        using (_application.StartActivity("request"))
        {
            message = await nodes[0].All.GossipAsync(Methods.Numbers, 1, cluster.Token);
            invocation = await nodes[0].All.GossipCallAsync(Methods.Count, 1, cluster.Token);
        }

        await arrived.Complete;
        await cluster.DisposeAsync();

        Activity request = _spans.Single(span => span.OperationName == "request");
        Activity[] sent = [.. _spans.Where(span => span.Kind == ActivityKind.Producer)];
        Activity[] handled = [.. _spans.Where(span => span.Kind == ActivityKind.Consumer)];
        const string messaging = "messaging.system=nodegroups messaging.operation.name={0} "
            + "messaging.operation.type={0} messaging.destination.name=all messaging.message.id={1}";
        using (Assert.EnterMultipleScope())
        {
            Assert.That(sent.Select(span => span.DisplayName), Is.All.EqualTo("send all"));
            Assert.That(sent.Select(span => span.ParentSpanId), Is.All.EqualTo(request.SpanId));
            Assert.That(sent.Select(Describe), Is.EqualTo((string[])
            [
                "nodegroups.topic=test.numbers " + string.Format(null, messaging, "send", message),
                "rpc.method=test.count " + string.Format(null, messaging, "send", invocation),
            ]));
            Assert.That(handled.Select(Describe), Has.Exactly(3).Items.And.All.EqualTo(
                "rpc.system.name=nodegroups rpc.method=test.count nodegroups.group=all network.peer.address=n0 "
                + string.Format(null, messaging, "process", invocation) + " rpc.status_code=Replied"));
        }
    }

    [Test]
    public async Task Test_message_of_the_live_page_should_show_which_members_handled_it()
    {
        MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        using (_application.StartActivity("request"))
        {
            await nodes[0].SendTestMessageAsync(cluster.Token);
        }

        await cluster.DisposeAsync();

        object?[] sent = MessagesOf(ActivityKind.Producer);
        object?[] handled = MessagesOf(ActivityKind.Consumer);
        Assert.That(sent, Has.One.Items.And.All.Not.Null);
        Assert.That(handled, Has.Exactly(3).Items.And.All.EqualTo(sent[0]), "handled by all");
        Assert.That(MessagesOf(ActivityKind.Server), Is.Not.Empty.And.All.Null, "confirmed by calls");

        object?[] MessagesOf(ActivityKind kind) =>
            [.. _spans.Where(span => span.Kind == kind).Select(span => span.GetTagItem("messaging.message.id"))];
    }

    [Test]
    public async Task Publication_that_fails_should_be_a_failed_activity()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        IGroup gone = node.Groups.Put("gone", [node.Address]);
        node.Groups.Delete("gone");
        using (_application.StartActivity("request"))
        {
            Assert.ThrowsAsync<UnknownGroupException>(async () =>
                await gone.GossipAsync(Methods.Numbers, 1, cluster.Token));
        }

        Activity sent = _spans.Single(span => span.Kind == ActivityKind.Producer);
        Assert.That(
            (sent.Status, sent.GetTagItem("error.type")),
            Is.EqualTo((ActivityStatusCode.Error, typeof(UnknownGroupException).FullName)));
    }

    private static string Describe(Activity span) =>
        string.Join(' ', span.TagObjects.Select(tag => $"{tag.Key}={tag.Value}"));
}
