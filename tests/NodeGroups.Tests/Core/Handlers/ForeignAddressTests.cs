using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>The addresses of its own machine or link that a node accepts in groups that others define. The network is
/// in memory, so none of them is dialled.</summary>
internal sealed class ForeignAddressTests
{
    /// <summary>A dial takes each of these for an address of the machine or its link.</summary>
    [TestCase("::ffff:127.0.0.1")]
    [TestCase("::ffff:127.3.2.1")]
    [TestCase("::ffff:169.254.7.7")]
    [TestCase("::ffff:224.0.0.1")]
    [TestCase("::ffff:0.0.0.0")]
    [TestCase("::ffff:169.254.7.7%1")]
    [TestCase("::1%1")]
    [TestCase("::%1")]
    [TestCase("127.1")]
    [TestCase("2130706433")]
    [TestCase("0x7f000001")]
    [TestCase("LOCALHOST")]
    [TestCase("localhost.")]
    [TestCase("cache.localhost")]
    [TestCase("cache.localhost.")]
    public async Task Address_should_be_refused_in_every_notation(string host)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);

        Assert.That(await PutAsync(nodes[0], nodes[1], host, cluster.Token), Is.EqualTo(CallResult.BadArgument));
    }

    [TestCase(7400, CallResult.Replied)]
    [TestCase(7401, CallResult.BadArgument)]
    public async Task Address_should_be_accepted_only_if_a_member_has_its_host_and_port(int port, CallResult expected)
    {
        await using MemoryCluster cluster = new();
        Node target = await cluster.StartAsync("target");
        Node local = await cluster.StartAsync("local", options => options.Listen = NodeAddress.Loopback(port));
        await target.All.WaitForMembersAsync(2, cluster.Token);

        Assert.That(await PutAsync(local, target, "127.0.0.1", cluster.Token), Is.EqualTo(expected));
    }

    [TestCase("127.0.0.2", CallResult.Replied)]
    [TestCase("169.254.7.7", CallResult.BadArgument)]
    public async Task Node_for_one_machine_should_accept_that_machine_but_not_its_link(string host, CallResult expected)
    {
        await using MemoryCluster cluster = new();
        Node target = await cluster.StartAsync("target", options => options.Listen = NodeAddress.Loopback(7400));
        Node caller = await cluster.StartAsync("caller");

        Assert.That(await PutAsync(caller, target, host, cluster.Token), Is.EqualTo(expected));
    }

    [Test]
    public async Task Node_should_dial_back_members_only()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        Node outsider = await cluster.StartAsync("outsider", options => options.Seeds.Clear());

        Assert.That(await DialBackAsync(nodes[1]), Is.True);
        Assert.That(
            Assert.ThrowsAsync<CallFailedException>(() => DialBackAsync(outsider))!.Error.Reason,
            Is.EqualTo(CallResult.Refused));

        Task<bool> DialBackAsync(Node caller) =>
            caller.CallAsync(nodes[0].Address, BuiltInMethods.DialBack, "", null, cluster.Token).AsTask();
    }

    [Test]
    public async Task Caller_that_is_not_in_view_should_cause_no_warning()
    {
        using FakeLoggers logs = new();
        await using MemoryCluster cluster = new();
        Node target = await cluster.StartAsync("target", options => options.LoggerFactory = logs);
        Node caller = await cluster.StartAsync("caller", options => options.Seeds.Clear());

        Assert.ThrowsAsync<CallFailedException>(
            () => caller.CallAsync(target.Address, BuiltInMethods.DialBack, "", null, cluster.Token).AsTask());
        await target.FlushLogAsync();

        Assert.That(logs.FindEvents(EventIds.CallRefused), Is.Empty);
    }

    private static async Task<CallResult> PutAsync(Node caller, Node target, string host, CancellationToken token)
    {
        GroupRequest request = new("orders", [new NodeAddress(host, 7400)]);
        try
        {
            await caller.CallAsync(target.Address, BuiltInMethods.PutGroup, request, null, token);
            return CallResult.Replied;
        }
        catch (CallFailedException failure)
        {
            return failure.Error.Reason;
        }
    }
}
