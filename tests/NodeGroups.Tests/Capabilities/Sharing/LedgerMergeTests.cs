using NodeGroups.Protocol;

namespace NodeGroups.Tests.Sharing;

/// <summary>Who may pass entries of a group's ledger on.</summary>
internal sealed class LedgerMergeTests
{
    [TestCase(true)]
    [TestCase(false)]
    public async Task Entry_should_be_taken_only_from_a_member_of_the_group(bool isAuthorized)
    {
        await using MemoryCluster cluster = new();
        Node keeper = await cluster.StartAsync("keeper", options => options.Authorize = _ => isAuthorized);
        Node sender = await cluster.StartAsync("sender");
        IGroup orders = await keeper.JoinAsync("orders", null, cluster.Token);
        keeper.Catalogue.Offer("test", (_, _) => ValueTask.CompletedTask);
        await keeper.All.WaitForMembersAsync(2, cluster.Token);

        CallFailedException? refusal = Assert.ThrowsAsync<CallFailedException>(MergeAsync);
        Assert.That(refusal!.Error.Reason, Is.EqualTo(CallResult.Refused));
        Assert.That(keeper.Catalogue.Active, Is.Empty);

        await sender.JoinAsync("orders", null, cluster.Token);
        await orders.WaitForMembersAsync(2, cluster.Token);
        await MergeAsync();
        Assert.That(keeper.Catalogue.Active.Single().IsActive);

        async Task MergeAsync() =>
            await sender.CallAsync(keeper.Address, LedgerMethods.Merge, ActivationBy(sender), null, cluster.Token);
    }

    [Test]
    public async Task Entry_gossiped_from_outside_the_group_should_need_the_permission()
    {
        await using MemoryCluster cluster = new();
        TaskCompletionSource<string> outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Node keeper = await cluster.StartAsync("keeper", options => options.Authorize = call =>
        {
            outcome.TrySetResult($"asked for {call.Method}");
            return false;
        });
        Node sender = await cluster.StartAsync("sender");
        await keeper.JoinAsync("orders", null, cluster.Token);
        keeper.Catalogue.Offer("test", (_, _) =>
        {
            outcome.TrySetResult("activated");
            return ValueTask.CompletedTask;
        });
        await sender.All.WaitForMembersAsync(2, cluster.Token);

        await sender.All.GossipCallAsync(LedgerMethods.Merge, ActivationBy(sender), cluster.Token);

        Assert.That(await outcome.Task.WaitAsync(cluster.Token), Is.EqualTo("asked for nodegroups.ledger.merge"));
    }

    [Test]
    public async Task Change_that_a_merge_has_overtaken_should_still_count_as_a_change()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("keeper");
        IGroup orders = await node.JoinAsync("orders", null, cluster.Token);
        node.Catalogue.Offer("test", static (_, _) => ValueTask.CompletedTask);

        await node.CallAsync(node.Address, LedgerMethods.Merge, ActivationBy(node), null, cluster.Token);
        LedgerReply first = await node.CallAsync(node.Address, LedgerMethods.Change, ActivationBy(node), null, cluster.Token);
        GroupReply<bool> second = await orders.ActivateServiceAsync("test", default, cluster.Token);

        Assert.That((first.HasChanged, second.Results.Single()), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task Change_that_is_repeated_for_one_member_should_still_count_on_the_others()
    {
        await using MemoryCluster cluster = new();
        Node writer = await cluster.StartAsync("writer");
        Node ahead = await cluster.StartAsync("ahead");
        IGroup orders = await writer.JoinAsync("orders", null, cluster.Token);
        await ahead.JoinAsync("orders", null, cluster.Token);
        await orders.WaitForMembersAsync(2, cluster.Token);
        writer.Catalogue.Offer("test", static (_, _) => ValueTask.CompletedTask);
        ahead.Catalogue.Offer("test", static (_, _) => ValueTask.CompletedTask);
        LedgerChange removal =
            new("orders", [new LedgerEntry { Key = LedgerEntry.KeyOf("test"), Version = 50, Writer = ahead.Id }]);
        await ahead.CallAsync(ahead.Address, LedgerMethods.Change, removal, null, cluster.Token);

        GroupReply<bool> replies = await orders.ActivateServiceAsync("test", default, cluster.Token);

        Assert.That(replies.Results, Is.EqualTo([true, true]));
    }

    [Test]
    public async Task Change_that_an_earlier_update_carries_out_should_count_for_its_own_writer()
    {
        TaskCompletionSource removing = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("keeper");
        node.Catalogue.Offer("test", (service, _) =>
        {
            service.OnRemoved(async () =>
            {
                removing.TrySetResult();
                await release.Task;
            });
            return ValueTask.CompletedTask;
        });
        SharedGroup shared = node.Ledgers.Get(GroupName.All);
        LedgerEntry activation = ActivationBy(node).Entries[0];
        await shared.ApplyAsync(activation, []);
        Task<LedgerReply> removed = shared.ApplyAsync(activation with { Version = 2, Service = null }, []);
        await removing.Task.WaitAsync(cluster.Token);

        Task<LedgerReply> removedAgain = shared.ApplyAsync(activation with { Version = 3, Service = null }, []);
        Task<LedgerReply> activated = shared.ApplyAsync(activation with { Version = 4 }, []);
        release.SetResult();

        LedgerReply[] answers = await Task.WhenAll(removed, removedAgain, activated);
        Assert.That(answers.Select(static answer => answer.HasChanged), Is.EqualTo([true, false, true]));
    }

    private static LedgerChange ActivationBy(Node writer) => new("orders",
    [
        new LedgerEntry
        {
            Key = LedgerEntry.KeyOf("test"),
            Version = 1,
            Writer = writer.Id,
            Service = new ServiceData("test", default),
        },
    ]);
}
