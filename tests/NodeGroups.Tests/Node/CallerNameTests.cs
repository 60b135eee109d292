using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Where the name in a caller's certificate can be relied on, over TCP.</summary>
internal sealed class CallerNameTests
{
    [Test]
    public async Task Authorize_should_decide_by_the_certificate_and_not_by_the_name_that_a_member_chose()
    {
        await using MemoryCluster cluster = new();
        using TestAuthority authority = new();
        Node guarded = await StartAsync(cluster, authority, "guarded", "shop");
        Node admin = await StartAsync(cluster, authority, "plain", "admin");
        Node pretender = await StartAsync(cluster, authority, "admin", "billing");

        CallFailedException? refused = Assert.ThrowsAsync<CallFailedException>(() => PutAsync(pretender));
        Assert.That(refused!.Error.Reason, Is.EqualTo(CallResult.Refused));
        await PutAsync(admin);
        Assert.That(guarded.Groups.Find("team"), Is.Not.Null);

        async Task PutAsync(Node caller) => await caller.CallAsync(
            guarded.Address, BuiltInMethods.PutGroup, new GroupRequest("team", [guarded.Address]), null, cluster.Token);
    }

    /// <summary>Any member that forwards a rumor can write its origin.</summary>
    [Test]
    public async Task Gossiped_call_should_have_no_caller_name()
    {
        await using MemoryCluster cluster = new();
        using TestAuthority authority = new();
        Node served = await StartAsync(cluster, authority, "served", "shop");
        Node caller = await StartAsync(cluster, authority, "caller", "admin");
        TaskCompletionSource<CallContext> invoked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        served.Handle(Methods.Echo, (value, call, _) =>
        {
            invoked.TrySetResult(call);
            return ValueTask.FromResult(value);
        });
        await served.All.WaitForMembersAsync(2, cluster.Token);

        await caller.All.GossipCallAsync(Methods.Echo, 1, cluster.Token);

        CallContext context = await invoked.Task.WaitAsync(cluster.Token);
        Assert.That((context.Caller, context.CallerName), Is.EqualTo((caller.Id, (string?)null)));
    }

    private static Task<Node> StartAsync(
        MemoryCluster cluster, TestAuthority authority, string name, string certified) =>
        cluster.StartAsync(name, options =>
        {
            options.TransportFactory = null;
            options.Listen = NodeAddress.Loopback();
            options.Membership = new MembershipSettings();
            options.Security = authority.Issue(certified, "nodes.example");
            options.Authorize = call => call.CallerName == "admin";
        });
}
