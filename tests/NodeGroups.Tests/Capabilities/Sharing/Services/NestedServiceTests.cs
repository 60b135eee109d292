using NodeGroups.Protocol;

namespace NodeGroups.Tests.Services;

/// <summary>Services whose own code changes services.</summary>
internal sealed class NestedServiceTests
{
    [Test]
    public async Task Factory_should_activate_another_service_on_all_members()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        foreach (Node node in nodes)
        {
            node.Catalogue.Offer("outer", async (context, token) =>
            {
                GroupReply<bool> inner = await context.Group.ActivateServiceAsync("inner", default, token);
                Assert.That(inner.AllReplied, Is.True, string.Join("; ", inner));
            });
            node.Catalogue.Offer("inner", (_, _) => ValueTask.CompletedTask);
        }

        GroupReply<bool> activated = await nodes[0].All.ActivateServiceAsync("outer", default, cluster.Token);

        Assert.That(activated.Results, Is.EqualTo(new[] { true, true, true }), string.Join("; ", activated));
        Assert.That(nodes.SelectMany(node => node.Catalogue.Active).Select(service => service.IsActive), Is.All.True);
    }

    [Test]
    public async Task Service_that_is_being_set_up_should_not_delay_another()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("slow", async (_, _) =>
        {
            begun.SetResult();
            await mayEnd.Task;
        });
        node.Catalogue.Offer("quick", (_, _) => ValueTask.CompletedTask);
        Task<GroupReply<bool>> slow = node.All.ActivateServiceAsync("slow", default, cluster.Token).AsTask();
        await begun.Task.WaitAsync(cluster.Token);

        GroupReply<bool> quick = await node.All.ActivateServiceAsync("quick", default, cluster.Token);
        mayEnd.SetResult();

        Assert.That(quick.Results, Is.EqualTo(new[] { true }));
        Assert.That((await slow).Results, Is.EqualTo(new[] { true }));
    }

    [Test]
    public async Task Services_that_activate_each_other_should_learn_it_and_all_be_active([Values(1, 3)] int members)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(members);
        (string Service, string Next)[] circle = [("a", "b"), ("b", "c"), ("c", "a")];
        List<string> refusals = [];
        foreach (Node node in nodes)
        {
            foreach ((string service, string next) in circle)
            {
                node.Catalogue.Offer(service, (context, token) => ActivateAsync(context, next, token));
            }
        }

        GroupReply<bool> activated = await nodes[0].All.ActivateServiceAsync("a", default, cluster.Token);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(activated.AllReplied, Is.True, string.Join("; ", activated));
            Assert.That(refusals, Is.Not.Empty.And.All.Contains("is waiting for the calling code"));
            Assert.That(
                nodes.SelectMany(node => node.Catalogue.Active),
                Has.Exactly(3 * members).Items.And.All.Property(nameof(ServiceStatus.IsActive)).True);
        }

        async ValueTask ActivateAsync(ServiceContext context, string next, CancellationToken cancellationToken)
        {
            GroupReply<bool> replies = await context.Group.ActivateServiceAsync(next, default, cancellationToken);
            foreach (MemberReply<bool> reply in replies)
            {
                if (reply.Error is { } error)
                {
                    lock (refusals)
                    {
                        refusals.Add(error.Message);
                    }
                }
            }
        }
    }

    [Test]
    public async Task Services_activated_at_once_that_activate_each_other_should_be_active()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        using Barrier bothBegan = new(2);
        node.Catalogue.Offer("a", (context, token) => ActivateAsync(context, "b", token));
        node.Catalogue.Offer("b", (context, token) => ActivateAsync(context, "a", token));

        GroupReply<bool>[] activated = await Task.WhenAll(
            node.All.ActivateServiceAsync("a", default, cluster.Token).AsTask(),
            node.All.ActivateServiceAsync("b", default, cluster.Token).AsTask());

        Assert.That(activated.Select(reply => reply.AllReplied), Is.All.True, string.Join("; ", activated[0]));

        async ValueTask ActivateAsync(ServiceContext context, string next, CancellationToken cancellationToken)
        {
            bothBegan.SignalAndWait(cluster.Token);
            await context.Group.ActivateServiceAsync(next, default, cancellationToken);
        }
    }

    [Test]
    public async Task Action_at_the_removal_should_remove_another_service_and_not_wait_for_its_own()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        MemberReply<bool>? other = null;
        MemberReply<bool>? itself = null;
        node.Catalogue.Offer("inner", (_, _) => ValueTask.CompletedTask);
        node.Catalogue.Offer("outer", (context, _) =>
        {
            context.OnRemoved(async () =>
            {
                other = (await context.Group.RemoveServiceAsync("inner", cluster.Token)).Single();
                itself = (await context.Group.RemoveServiceAsync("outer", cluster.Token)).Single();
            });
            return ValueTask.CompletedTask;
        });
        await node.All.ActivateServiceAsync("inner", default, cluster.Token);
        await node.All.ActivateServiceAsync("outer", default, cluster.Token);

        GroupReply<bool> removed = await node.All.RemoveServiceAsync("outer", cluster.Token);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(removed.Results, Is.EqualTo(new[] { true }));
            Assert.That(other?.Value, Is.True);
            Assert.That(itself?.Error?.Reason, Is.EqualTo(CallResult.Refused));
            Assert.That(node.Catalogue.Active, Is.Empty);
        }
    }
}
