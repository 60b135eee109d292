using System.Text.Json;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Calls by <c>service.method</c> name, with any JSON.</summary>
internal sealed class JsonCallTests
{
    private static readonly RpcMethod<JsonElement, JsonElement> s_echo = RpcMethod.Json("test.echo");

    [Test]
    public async Task Name_of_a_type_in_an_argument_should_stay_data()
    {
        const string Json = """{"$type":"System.Text.StringBuilder, System.Runtime","Capacity":7}""";
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(
            RpcMethod.Create<object, string>("test.echo"),
            (value, _, _) => ValueTask.FromResult($"{value.GetType().Name} {value}"));

        JsonElement reply = await nodes[0].CallAsync(nodes[1].Address, s_echo, JsonElement.Parse(Json));

        Assert.That(reply.GetString(), Is.EqualTo($"JsonElement {Json}"));
    }

    [TestCase("0")]
    [TestCase("\"\"")]
    [TestCase("false")]
    [TestCase("null")]
    [TestCase("[]")]
    [TestCase("{\"a\":[1,2.5,null]}")]
    public async Task Any_json_should_be_an_argument_and_a_value(string json)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(s_echo, (value, _, _) => ValueTask.FromResult(value));
        using JsonDocument document = JsonDocument.Parse(json);
        JsonElement reply = await nodes[0].CallAsync(
            nodes[1].Address, s_echo, document.RootElement, null, cluster.Token);
        Assert.That(reply.GetRawText(), Is.EqualTo(json));
    }

    [Test]
    public async Task Missing_argument_should_be_null_and_unreadable_for_a_number()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(async () =>
            await node.CallAsync(node.Address, s_echo, default, null, cluster.Token));
        Assert.That(failure!.Error.Reason, Is.EqualTo(CallResult.BadArgument));
    }

    [Test]
    public async Task One_member_should_be_called_through_the_group()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        IGroup group = nodes[0].Groups.Put("shards", [nodes[1].Address]);
        GroupName seen = default;
        nodes[1].Handle(Methods.Echo, (value, call, _) =>
        {
            seen = call.Group;
            return ValueTask.FromResult(value);
        });
        Assert.That(await group.CallAsync(group.View.Members[0], Methods.Echo, 4, null, cluster.Token), Is.EqualTo(4));
        Assert.That(seen, Is.EqualTo(new GroupName("shards")));
    }

    [Test]
    public async Task Handlers_should_be_listed_and_removed_at_run_time()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        IDisposable served = node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        Assert.That(node.Methods, Does.Contain("test.echo"));
        served.Dispose();
        served.Dispose();
        Assert.That(node.Methods, Does.Not.Contain("test.echo"));
        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(async () =>
            await node.CallAsync(node.Address, Methods.Echo, 1, null, cluster.Token));
        Assert.That(failure!.Error.Reason, Is.EqualTo(CallResult.UnknownService));
    }

    [Test]
    public async Task Group_of_none_should_answer_at_once()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        IGroup group = node.Groups.Put("nobody", []);
        Assert.That(await group.CallAllAsync(Methods.Echo, 1, null, cluster.Token), Is.Empty);
        CallFailedException? any = Assert.ThrowsAsync<CallFailedException>(async () =>
            await group.CallAnyAsync(Methods.Echo, 1, null, cluster.Token));
        CallFailedException? first = Assert.ThrowsAsync<CallFailedException>(async () =>
            await group.CallFirstAsync(Methods.Echo, 1, null, cluster.Token));
        Assert.That(any!.Status, Is.EqualTo(ReplyStatus.Unreachable));
        Assert.That(first!.Status, Is.EqualTo(ReplyStatus.Unreachable));
    }
}
