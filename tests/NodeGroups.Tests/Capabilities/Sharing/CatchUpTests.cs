namespace NodeGroups.Tests.Sharing;

/// <summary>A joining member gets the services and schedules of the group at once.</summary>
internal sealed class CatchUpTests
{
    /// <summary>A member that joins asks others in any order: so many groups leave no luck.</summary>
    private static readonly GroupName[] s_groups = [.. Enumerable.Range(0, 16).Select(i => new GroupName($"g{i}"))];

    [Test]
    public async Task Member_should_get_what_a_group_shares_though_others_have_just_joined_too()
    {
        await using MemoryCluster cluster = new();
        Node old = await cluster.StartAsync("old", Offer);
        Node young = await cluster.StartAsync("young", Offer);
        foreach (GroupName name in s_groups)
        {
            IGroup group = await old.JoinAsync(name, null, cluster.Token);
            await young.JoinAsync(name, null, cluster.Token);
            await group.WaitForMembersAsync(2, cluster.Token);

            // As it is when the young member has come a moment ago: it knows nothing yet.
            await old.Ledgers.Get(name).ApplyAsync(Active(old), []);
            young.Ledgers.Expect(name);
        }

        Node last = await cluster.StartAsync("last", Offer);
        foreach (GroupName name in s_groups)
        {
            await last.JoinAsync(name, null, cluster.Token);
        }

        Assert.That(last.Catalogue.Active.Select(service => service.Group), Is.EquivalentTo(s_groups));
    }

    [Test]
    public async Task Member_that_joins_should_wait_for_services_that_gossip_brought_first()
    {
        await using MemoryCluster cluster = new();
        Node first = await cluster.StartAsync("first", Offer);
        first.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        Node last = await cluster.StartAsync("last", options => options.Services.Add("test", async (_, token) =>
        {
            // Takes longer than to compare what both know.
            for (int i = 0; i < 5; i++)
            {
                await first.CallAsync(first.Address, Methods.Echo, i, null, token);
            }
        }));
        foreach (GroupName name in s_groups)
        {
            IGroup group = await first.JoinAsync(name, null, cluster.Token);
            await first.Ledgers.Get(name).ApplyAsync(Active(first), []);
            ((GroupRegistry)last.Groups).Join(name, null, out _);
            await group.WaitForMembersAsync(2, cluster.Token);

            // A node catches up only if its own view of the group has another member. That can follow the view of all.
            await last.Groups.Find(name)!.WaitForMembersAsync(2, cluster.Token);
            Task gossiped = last.Ledgers.Get(name).MergeAsync([Active(first)]);

            await last.Ledgers.CatchUpAsync(name, takesOptions: true, cluster.Token);

            Assert.That(last.Catalogue.Active.Select(service => service.Group), Does.Contain(name));
            await gossiped;
        }
    }

    [Test]
    public async Task Members_that_have_all_just_joined_should_soon_be_queried_no_more()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        await Task.WhenAll(nodes.Select(node => node.JoinAsync("orders", null, cluster.Token).AsTask()));
        Assert.That(nodes.Select(node => node.Ledgers.IsCatchingUp("orders")), Is.All.False);
    }

    private static void Offer(NodeOptions options) => options.Services.Add("test", (_, _) => ValueTask.CompletedTask);

    private static LedgerEntry Active(Node writer) => new()
    {
        Key = LedgerEntry.KeyOf("test"),
        Version = 1,
        Writer = writer.Id,
        Service = new ServiceData("test", default),
    };
}
