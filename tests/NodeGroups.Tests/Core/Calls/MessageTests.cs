using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Errors name the cause, and the parameter that the caller gave.</summary>
internal sealed class MessageTests
{
    private static readonly RpcMethod<string, string> s_echo = RpcMethod.Create<string, string>("message.echo");
    private static readonly Topic<string> s_news = Topic.Create<string>("news");

    [Test]
    public async Task Call_to_an_address_without_a_node_should_report_why_it_failed()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        NodeAddress nobody = NodeAddress.Loopback(1);
        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(
            async () => await node.CallAsync(nobody, s_echo, ""));

        Assert.That(
            failure!.Message,
            Is.EqualTo("The call to 'message.echo' on 127.0.0.1:1 failed: Unreachable: no process is listening at that "
                + "address."));
    }

    [Test]
    public async Task Bad_value_should_be_reported_with_the_name_of_its_parameter()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a", options =>
        {
            options.Transport = new TransportLimits { FrameBytes = 65_536 };
            options.Gossip = new GossipSettings
            {
                PayloadBytesLimit = 16_384,
                Large = new LargePayloadSettings { ThresholdBytes = 16_384, ChunkBytes = 16_384 },
            };
        });
        string large = new('x', 100_000);
        using (Assert.EnterMultipleScope())
        {
            AssertNames("address", async () => await node.CallAsync(default(NodeAddress), s_echo, ""));
            AssertNames("member", async () => await node.Local.AddToGroupAsync("group", default));
            AssertNames("members", () => Task.FromResult(node.Groups.Put("group", [default])));
            AssertNames("request", async () => await node.CallAsync(node.Address, s_echo, large));
            AssertNames("request", async () => await node.All.GossipCallAsync(s_echo, large));
            AssertNames("value", async () => await node.All.GossipAsync(s_news, large));
        }
    }

    private static void AssertNames(string parameter, Func<Task> act) =>
        Assert.That(act, Throws.ArgumentException.With.Property("ParamName").EqualTo(parameter));

    [Test]
    public async Task Publishing_in_a_group_without_joining_should_explain_what_to_do()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        await nodes[0].JoinAsync("team", cancellationToken: cluster.Token);
        IGroup left = await nodes[1].JoinAsync("team", cancellationToken: cluster.Token);
        await left.WaitForMembersAsync(2, cluster.Token);
        await left.DisposeAsync();

        Assert.That(
            async () => await nodes[1].Groups.Find("team")!.GossipAsync(s_news, "lunch", cluster.Token),
            Throws.TypeOf<UnknownGroupException>().With.Message.Contains("Call node.JoinAsync"));
    }
}
