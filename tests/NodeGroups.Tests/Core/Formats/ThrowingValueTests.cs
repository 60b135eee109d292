using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Values;

/// <summary>Values whose own code throws while they are read or written.</summary>
internal sealed class ThrowingValueTests
{
    private static readonly string[] s_kinds = ["missing key", "late", "memory", "mute"];

    private static readonly string[] s_texts =
    [
        "KeyNotFoundException: no such shop", "TimeoutException: no shop",
        "InsufficientMemoryException: a large shop", "MuteException",
    ];

    [Test]
    public async Task Argument_that_throws_while_it_is_read_should_be_a_bad_argument_with_the_cause()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        using (Assert.EnterMultipleScope())
        {
            await ShouldNameCauses(ThrowingJson.Default.ThrowingRecord, Text);
            await ShouldNameCauses(ThrowingJson.Default.ThrowingSetter, Text);
            await ShouldNameCauses(ThrowingJson.Default.ThrowingConverted, kind => $"\"{kind}\"");
        }

        static string Text(string kind) => $$"""{"Kind":"{{kind}}"}""";

        async Task ShouldNameCauses<T>(JsonTypeInfo<T> type, Func<string, string> write)
        {
            string name = $"shops.{typeof(T).Name}";
            node.Handle(RpcMethod.Create(name, type), (_, _, _) => ValueTask.CompletedTask);
            for (int i = 0; i < s_kinds.Length; i++)
            {
                CallError error = await FailAsync(cluster, node, name, write(s_kinds[i]));
                Assert.That(error.Reason, Is.EqualTo(CallResult.BadArgument), $"{name} {s_kinds[i]}");
                Assert.That(
                    error.Message, Is.EqualTo($"The argument could not be read as {typeof(T).Name}: {s_texts[i]}"));
            }
        }
    }

    [TestCaseSource(nameof(s_kinds))]
    public async Task Value_that_throws_while_it_is_read_should_be_a_fault_of_that_member(string kind)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        RpcMethod<int, Dictionary<string, string>> served = RpcMethod.Create(
            "shops.find", ThrowingJson.Default.Int32, ThrowingJson.Default.DictionaryStringString);
        RpcMethod<int, ThrowingRecord> called =
            RpcMethod.Create("shops.find", ThrowingJson.Default.Int32, ThrowingJson.Default.ThrowingRecord);
        nodes[0].Handle(served, (_, _, _) => ValueTask.FromResult(new Dictionary<string, string> { ["Kind"] = "" }));
        nodes[1].Handle(served, (_, _, _) => ValueTask.FromResult(new Dictionary<string, string> { ["Kind"] = kind }));
        GroupReply<ThrowingRecord> all = await nodes[0].All.CallAllAsync(called, 1, null, cluster.Token);
        CallFailedException? one = Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].CallAsync(nodes[1].Address, called, 1, null, cluster.Token));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(all.Find(nodes[0].Id)!.Status, Is.EqualTo(ReplyStatus.Replied));
            Assert.That(all.Find(nodes[1].Id)!.Status, Is.EqualTo(ReplyStatus.Faulted));
            Assert.That(one!.Status, Is.EqualTo(ReplyStatus.Faulted));
            Assert.That(one.Error.Message, Does.Contain(nameof(ThrowingRecord)));
        }
    }

    [Test]
    public async Task Message_that_throws_while_it_is_read_should_be_counted_and_leave_the_next_ones_alone()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        Topic<Dictionary<string, string>> sent =
            Topic.Create("shops.opened", ThrowingJson.Default.DictionaryStringString);
        await using ISubscription<ThrowingRecord> heard =
            nodes[1].All.Subscribe(Topic.Create("shops.opened", ThrowingJson.Default.ThrowingRecord));
        foreach (string kind in s_kinds.Append(string.Empty))
        {
            await nodes[0].All.GossipAsync(sent, new Dictionary<string, string> { ["Kind"] = kind }, cluster.Token);
        }

        await foreach (Rumor<ThrowingRecord> rumor in heard.WithCancellation(cluster.Token))
        {
            Assert.That(rumor.Value.Kind, Is.Empty);
            break;
        }

        Assert.That(heard.Unreadable, Is.EqualTo(s_kinds.Length));
    }

    [Test]
    public async Task Value_that_throws_while_it_is_written_should_fail_at_its_writer()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<ThrowingGetter, ThrowingGetter> method =
            RpcMethod.Create("shops.move", ThrowingJson.Default.ThrowingGetter, ThrowingJson.Default.ThrowingGetter);
        Topic<ThrowingGetter> topic = Topic.Create("shops.moved", ThrowingJson.Default.ThrowingGetter);
        node.Handle(method, (_, _, _) => ValueTask.FromResult(new ThrowingGetter { Thrown = "missing key" }));
        ThrowingGetter bad = new() { Thrown = "missing key" };
        CallFailedException? reply = Assert.ThrowsAsync<CallFailedException>(async () =>
            await node.CallAsync(node.Address, method, new ThrowingGetter(), null, cluster.Token));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                async () => await node.CallAsync(node.Address, method, bad, null, cluster.Token),
                Throws.InstanceOf<KeyNotFoundException>());
            Assert.That(
                async () => await node.All.GossipAsync(topic, bad, cluster.Token),
                Throws.InstanceOf<KeyNotFoundException>());
            Assert.That(reply!.Error.Reason, Is.EqualTo(CallResult.HandlerFailed));
            Assert.That(reply.Error.Message, Does.EndWith(
                "The handler's result could not be serialized as ThrowingGetter: KeyNotFoundException: no such shop"));
        }
    }

    [Test]
    public async Task Value_whose_exception_has_no_text_should_fail_its_own_call_only()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<string, ThrowingGetter> method =
            RpcMethod.Create("shops.find", ThrowingJson.Default.String, ThrowingJson.Default.ThrowingGetter);
        node.Handle(method, (kind, _, _) => ValueTask.FromResult(new ThrowingGetter { Thrown = kind }));
        CallFailedException? reply = Assert.ThrowsAsync<CallFailedException>(async () =>
            await node.CallAsync(node.Address, method, "mute", null, cluster.Token));
        ThrowingGetter next = await node.CallAsync(node.Address, method, string.Empty, null, cluster.Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(reply!.Error.Reason, Is.EqualTo(CallResult.HandlerFailed));
            Assert.That(reply.Error.Message, Does.EndWith(nameof(MuteException)));
            Assert.That(next.Kind, Is.Empty);
        }
    }

    [Test]
    public async Task Callback_should_report_why_its_argument_or_value_could_not_be_sent()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RemoteCallback<ThrowingRecord, ThrowingGetter> find = node.Callbacks.Create(
            (_, _, _) => ValueTask.FromResult(new ThrowingGetter { Thrown = "late" }),
            ThrowingJson.Default.ThrowingRecord,
            ThrowingJson.Default.ThrowingGetter);
        CallError argument = Invoke("missing key");
        CallError value = Invoke(string.Empty);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(argument.Reason, Is.EqualTo(CallResult.BadArgument));
            Assert.That(argument.Message, Does.EndWith("ThrowingRecord: KeyNotFoundException: no such shop"));
            Assert.That(value.Reason, Is.EqualTo(CallResult.HandlerFailed));
            Assert.That(value.Message, Does.EndWith("ThrowingGetter: TimeoutException: no shop"));
        }

        CallError Invoke(string kind) => Assert.ThrowsAsync<CallFailedException>(async () =>
            await node.Callbacks.InvokeAsync(
                new RemoteCallback<Dictionary<string, string>, int>(find.Token),
                new Dictionary<string, string> { ["Kind"] = kind },
                ThrowingJson.Default.DictionaryStringString,
                ThrowingJson.Default.Int32,
                null,
                cluster.Token))!.Error;
    }

    private static async Task<CallError> FailAsync(MemoryCluster cluster, Node node, string method, string json)
    {
        using JsonDocument argument = JsonDocument.Parse(json);
        CallOptions options = CallOptions.Default with { Timeout = TimeSpan.FromSeconds(30) };
        GroupReply<JsonElement> reply =
            await node.All.CallAllAsync(RpcMethod.Json(method), argument.RootElement, options, cluster.Token);
        return reply[0].Error!;
    }
}
