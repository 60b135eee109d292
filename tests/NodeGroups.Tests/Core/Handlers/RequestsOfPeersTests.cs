using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Limits of what other members can request from a node.</summary>
internal sealed class RequestsOfPeersTests
{
    [Test]
    public async Task Gossip_should_not_reach_the_methods_that_stop_a_node()
    {
        TaskCompletionSource<string> dropped = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FakeLoggers loggers = new(line =>
        {
            if (line.Contains("Dropped a call", StringComparison.Ordinal))
            {
                dropped.TrySetResult(line);
            }
        });
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        Node target = await cluster.StartAsync("target", options =>
        {
            options.Processes.AllowRemoteStop = true;
            options.LoggerFactory = loggers;
        });
        await caller.All.WaitForMembersAsync(2, cluster.Token);
        await caller.All.GossipCallAsync(RemoteControl.Stop, default, cluster.Token);
        await Task.WhenAny(dropped.Task, target.Stopped).WaitAsync(cluster.Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(target.Stopped.IsCompleted, Is.False);
            Assert.That(dropped.Task.IsCompleted, Is.True);
        }

        Assert.That(await dropped.Task.WaitAsync(cluster.Token), Does.Contain("nodegroups.stop"));
    }

    [TestCase("127.0.0.1")]
    [TestCase("127.3.2.1")]
    [TestCase("::1")]
    [TestCase("localhost")]
    [TestCase("0.0.0.0")]
    [TestCase("169.254.169.254")]
    [TestCase("fe80::1")]
    [TestCase("224.0.0.1")]
    [TestCase("255.255.255.255")]
    [TestCase("ff02::1")]
    public async Task Group_defined_by_a_peer_should_not_have_a_node_connect_to_its_own_machine_or_link(string host)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        GroupRequest request = new("orders", [nodes[1].Address, new NodeAddress(host, 6379)]);
        CallFailedException? put = Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].CallAsync(nodes[1].Address, BuiltInMethods.PutGroup, request, null, cluster.Token));
        nodes[1].Groups.Put("stock", [nodes[1].Address]);
        request = new GroupRequest("stock", [new NodeAddress(host, 6379)]);
        CallFailedException? added = Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].CallAsync(nodes[1].Address, BuiltInMethods.AddToGroup, request, null, cluster.Token));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(new[] { put!.Error.Reason, added!.Error.Reason }, Is.All.EqualTo(CallResult.BadArgument));
            Assert.That(put.Message, Does.Contain("does not belong to any member of the cluster"));
            Assert.That(nodes[1].Groups.Names, Does.Not.Contain(new GroupName("orders")));
        }
    }

    [Test]
    public async Task Group_defined_by_a_peer_may_have_members_that_the_node_does_not_know_yet()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        GroupRequest request = new("orders", [nodes[1].Address, new NodeAddress("10.0.0.9", 7400)]);
        GroupViewData view =
            await nodes[0].CallAsync(nodes[1].Address, BuiltInMethods.PutGroup, request, null, cluster.Token);
        Assert.That(view.Members, Has.Count.EqualTo(2));
    }
}
