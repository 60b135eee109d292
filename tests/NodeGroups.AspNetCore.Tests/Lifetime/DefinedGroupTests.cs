using NodeGroups.Owners;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests.Lifetime;

/// <summary>A member stays in a defined group throughout its shutdown, whichever code delays that.</summary>
internal sealed class DefinedGroupTests
{
    private const string Shards = "shards";

    private static readonly Who[] s_delayingCode = [Who.Handler, Who.HubMethod, Who.ScheduledCall, Who.OnRemoved];
    private static readonly string[] s_keys = [.. Enumerable.Range(0, 30).Select(static key => $"key{key}")];
    private static readonly RpcMethod<int, string> s_address = RpcMethod.Create<int, string>("address");
    private static readonly Topic<int> s_beats = Topic.Create<int>("beats");

    [Test]
    public Task Calls_and_views_should_keep_a_member_that_shuts_down([ValueSource(nameof(s_delayingCode))] Who who) =>
        TestCluster.RunAsync(1, who, static async (cluster, who) =>
        {
            IGroup shards = (await StartAsync(cluster, who))[0];
            NodeAddress[] owners = FindOwners(shards.View);
            List<GroupView> views = [];
            _ = CollectAsync(shards.WatchAsync().Select(static change => change.Current), views);

            Task stopping = await StartShutdownAsync(cluster);
            do
            {
                GroupReply<string> replies = await shards.CallAllAsync(s_address, 0);
                Assert.That((replies.Count, replies.RepliedCount, replies.AllReplied), Is.EqualTo((3, 2, false)));
                await ExpectOwnersAsync(cluster, owners);
                Assert.That(await shards.CallAnyAsync(s_address, 0), Is.Not.Empty);
                await cluster.DelayAsync(TimeSpan.FromSeconds(0.5));
            }
            while (!stopping.IsCompleted);

            Assert.That(views.Select(FindOwners), Is.Not.Empty.And.All.EqualTo(owners));
        });

    [Test]
    public Task Group_that_is_defined_during_a_shutdown_should_have_the_member() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            await StartAsync(cluster, Who.Handler);
            await StartShutdownAsync(cluster);

            IGroup later = cluster.Hosts[0].Node.Groups.Put("later", cluster.Hosts.Select(static host => host.Address));

            Assert.That(later.View.Members, Has.Count.EqualTo(3));
        });

    [Test]
    public Task Change_of_a_service_should_have_an_outcome_for_each_member() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            IGroup shards = (await StartAsync(cluster, Who.Handler))[0];
            await StartShutdownAsync(cluster);

            GroupReply<bool> replies = await shards.ActivateServiceAsync("work");

            Assert.That(replies.Results, Is.EqualTo([true, true, true]));
        });

    [Test]
    public Task Scheduled_message_should_continue_during_and_after_the_shutdown_of_its_creator() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            IGroup[] shards = await StartAsync(cluster, Who.Handler);
            List<Rumor<int>> beats = [];
            _ = CollectAsync(shards[0].Subscribe(s_beats), beats);
            await shards[^1].ScheduleGossipAsync(TimeSpan.FromSeconds(1), s_beats, 0);
            Task end = cluster.DelayAsync(TimeSpan.FromSeconds(10.5));
            await cluster.DelayAsync(TimeSpan.FromSeconds(0.5));

            await await StartShutdownAsync(cluster);
            await end;

            Assert.That(beats, Has.Count.EqualTo(10));
        });

    /// <summary>Starts three members, of which the last runs code until four seconds into its shutdown.</summary>
    private static async Task<IGroup[]> StartAsync(TestCluster cluster, Who who)
    {
        Sender idle = new(who: null, static _ => Task.CompletedTask);
        INode first = (await Instance.StartAsync(cluster, idle)).Node;
        await Instance.StartAsync(cluster, new Sender(who: null, static _ => Task.CompletedTask));
        Sender delaying = new(who, async instance =>
        {
            await instance.WhenStoppingAsync();
            await Task.Delay(TimeSpan.FromSeconds(4), cluster.Clock);
        });
        await delaying.PrepareAsync(first);
        await Instance.StartAsync(cluster, delaying);
        await delaying.TriggerAsync(first);
        await cluster.DelayAsync(TimeSpan.FromSeconds(2));
        return [.. cluster.Hosts.Select(Define)];

        IGroup Define(TestHost host)
        {
            host.Node.Handle(s_address, (_, _, _) => ValueTask.FromResult(host.Address.ToString()));
            return host.Node.Groups.Put(Shards, cluster.Hosts.Select(static member => member.Address));
        }
    }

    /// <summary>Returns the shutdown of the last host when that has left the group <c>all</c>, but still
    /// runs.</summary>
    private static async Task<Task> StartShutdownAsync(TestCluster cluster)
    {
        Task stopping = cluster.StopAsync(cluster.Hosts[^1]);
        await cluster.UntilAsync(() => cluster.Hosts[0].Node.All.View.Members.Count == 2);
        await cluster.DelayAsync(TimeSpan.FromSeconds(0.1));
        Assert.That(stopping.IsCompleted, Is.False);
        return stopping;
    }

    private static async Task ExpectOwnersAsync(TestCluster cluster, NodeAddress[] owners)
    {
        foreach ((string key, NodeAddress owner) in s_keys.Zip(owners))
        {
            Task<string> call = cluster.Hosts[0].Node.CallOwnerAsync(Shards, key, s_address, 0).AsTask();
            await Task.WhenAny(call);
            string? expected = owner == cluster.Hosts[^1].Address ? null : owner.ToString();
            Assert.That(call.Exception is null ? await call : null, Is.EqualTo(expected));
        }
    }

    private static async Task CollectAsync<T>(IAsyncEnumerable<T> items, List<T> collected)
    {
        await foreach (T item in items)
        {
            collected.Add(item);
        }
    }

    private static NodeAddress[] FindOwners(GroupView view) =>
        Array.ConvertAll(s_keys, key => view.FindOwner(key)!.Address);
}
