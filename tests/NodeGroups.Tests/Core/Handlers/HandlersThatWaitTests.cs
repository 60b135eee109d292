using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Handlers that wait, for calls of their own or for something else, in all places that there are.</summary>
internal sealed class HandlersThatWaitTests
{
    private const int Places = 8;

    private static readonly RpcMethod<int, int> s_outer =
        RpcMethod.Create("test.outer", TestJson.Default.Int32, TestJson.Default.Int32);

    private static readonly RpcMethod<int, int> s_middle =
        RpcMethod.Create("test.middle", TestJson.Default.Int32, TestJson.Default.Int32);

    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    [TestCase(1)]
    [TestCase(Places)]
    public async Task Handlers_should_reach_methods_of_their_own_node_when_they_hold_all_places(int places)
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, "n0", places);
        using Gathering all = new(places);
        node.Handle(s_outer, async (value, _, token) =>
        {
            await all.MeetAsync(token);
            return await node.CallAsync(node.Address, Methods.Echo, value, s_patient, token);
        });

        Assert.That(await CallManyAsync(node, node, places, cluster), Is.EqualTo(Enumerable.Range(0, places)));
    }

    [TestCase(1)]
    [TestCase(Places)]
    public async Task Handlers_should_reach_their_own_node_through_another_when_they_hold_all_places(int places)
    {
        await using MemoryCluster cluster = new();
        Node first = await StartAsync(cluster, "n0", places);
        Node second = await StartAsync(cluster, "n1", places);
        using Gathering all = new(places);
        first.Handle(s_outer, async (value, _, token) =>
        {
            await all.MeetAsync(token);
            return await first.CallAsync(second.Address, s_middle, value, s_patient, token);
        });
        second.Handle(s_middle, async (value, _, token) =>
        {
            await Task.Yield();
            return await second.CallAsync(first.Address, Methods.Echo, value, s_patient, token);
        });

        Assert.That(await CallManyAsync(second, first, places, cluster), Is.EqualTo(Enumerable.Range(0, places)));
    }

    [Test]
    public async Task Library_and_handlers_of_others_should_be_served_while_handlers_wait_in_all_places()
    {
        await using MemoryCluster cluster = new();
        Node busy = await StartAsync(cluster, "busy", Places);
        Node other = await StartAsync(cluster, "other", Places);
        using Gathering all = new(Places);
        TaskCompletionSource news = new(TaskCreationOptions.RunContinuationsAsynchronously);
        busy.Handle(s_outer, async (value, _, token) =>
        {
            await all.MeetAsync(token);
            await news.Task.WaitAsync(token);
            return value;
        });
        other.Handle(s_middle, async (value, _, token) =>
            await other.CallAsync(busy.Address, Methods.Echo, value, s_patient, token));
        Task<int[]> polls = CallManyAsync(other, busy, Places, cluster);
        await all.Complete.WaitAsync(cluster.Token);

        GroupStatus status = await other.All.GetStatusAsync(cluster.Token);
        int answer = await busy.CallAsync(other.Address, s_middle, 7, s_patient, cluster.Token);

        Assert.That(status.Members, Has.Count.EqualTo(2));
        Assert.That(answer, Is.EqualTo(7));
        Assert.That(polls.IsCompleted, Is.False);
        news.SetResult();
        Assert.That(await polls, Is.EqualTo(Enumerable.Range(0, Places)));
    }

    [Test]
    public async Task Handler_in_the_only_place_should_be_alone_while_it_waits_for_another_node()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, "n0", places: 1);
        Node other = await StartAsync(cluster, "n1", places: 1);
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int inside = 0;
        other.Handle(s_middle, async (value, _, token) =>
        {
            reached.TrySetResult();
            await release.Task.WaitAsync(token);
            return value;
        });
        node.Handle(s_outer, async (_, _, token) =>
        {
            int others = Interlocked.Increment(ref inside) - 1;
            await node.CallAsync(other.Address, s_middle, 0, s_patient, token);
            Interlocked.Decrement(ref inside);
            return others;
        });
        Task<int[]> calls = CallManyAsync(node, node, 3, cluster);
        await reached.Task.WaitAsync(cluster.Token);
        Assert.That(node.GetStatus().Totals.HandlersQueued, Is.EqualTo(2));
        release.SetResult();

        Assert.That(await calls, Is.All.Zero);
    }

    [Test]
    public async Task Handler_should_reach_its_own_node_while_that_takes_no_more_calls()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, "n0", places: 1);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(s_outer, async (value, _, token) =>
        {
            started.SetResult();
            await release.Task.WaitAsync(token);
            return await node.CallAsync(node.Address, Methods.Echo, value, s_patient, token);
        });
        Task<int> running = node.CallAsync(node.Address, s_outer, 7, s_patient, cluster.Token).AsTask();
        await started.Task.WaitAsync(cluster.Token);
        Node other = await StartAsync(cluster, "n1", places: 1);
        Task idle = node.Context.Dispatcher.StopAsync();
        CallFailedException? late = Assert.ThrowsAsync<CallFailedException>(
            async () => await other.CallAsync(node.Address, Methods.Echo, 1, s_patient, cluster.Token));

        Assert.That(late!.Error.Reason, Is.EqualTo(CallResult.Stopping));
        Assert.That(idle.IsCompleted, Is.False);
        release.SetResult();
        Assert.That(await running, Is.EqualTo(7));
        await idle.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Handler_that_ends_before_its_call_should_leave_as_many_places_as_there_were()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, "n0", places: 1);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        List<Task<int>> left = [];
        node.Handle(s_outer, (value, _, token) =>
        {
            left.Add(node.CallAsync(node.Address, Methods.Echo, value, s_patient, cluster.Token).AsTask());
            return ValueTask.FromResult(value);
        });
        node.Handle(s_middle, async (value, _, token) =>
        {
            started.TrySetResult();
            await release.Task.WaitAsync(token);
            return value;
        });
        for (int i = 0; i < 3; i++)
        {
            await node.CallAsync(node.Address, s_outer, i, s_patient, cluster.Token);
        }

        Assert.That(await Task.WhenAll(left), Is.EqualTo(new[] { 0, 1, 2 }));
        Task<int> first = node.CallAsync(node.Address, s_middle, 1, s_patient, cluster.Token).AsTask();
        await started.Task.WaitAsync(cluster.Token);
        Task<int> second = node.CallAsync(node.Address, s_middle, 2, s_patient, cluster.Token).AsTask();

        Assert.That(node.GetStatus().Totals.HandlersQueued, Is.EqualTo(1));
        release.SetResult();
        Assert.That(await Task.WhenAll(first, second), Is.EqualTo(new[] { 1, 2 }));
    }

    [Test]
    public async Task Call_should_leave_the_queue_when_its_caller_gives_it_up_or_its_time_is_over([Values] bool cancels)
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("n0", options =>
        {
            options.HandlerConcurrencyLimit = 1;
            options.HandlerQueueLimit = 1;
            options.TimeProvider = time;
        });
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        List<int> served = [];
        node.Handle(s_outer, async (value, _, token) =>
        {
            served.Add(value);
            started.TrySetResult();
            await release.Task.WaitAsync(token);
            return value;
        });
        Task<int> first = CallAsync(1, TimeSpan.FromHours(1), cluster.Token);
        await started.Task.WaitAsync(cluster.Token);

        using CancellationTokenSource giveUp = new();
        Task<int> second = CallAsync(2, TimeSpan.FromSeconds(1), giveUp.Token);
        CallFailedException? full = Assert.ThrowsAsync<CallFailedException>(
            () => CallAsync(3, TimeSpan.FromHours(1), cluster.Token));
        Assert.That(full!.Error.Reason, Is.EqualTo(CallResult.Busy));
        if (cancels)
        {
            await giveUp.CancelAsync();
        }
        else
        {
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Type ending = cancels ? typeof(OperationCanceledException) : typeof(CallFailedException);
        Assert.That(() => second, Throws.InstanceOf(ending));
        Task<int> fourth = CallAsync(4, TimeSpan.FromHours(1), cluster.Token);
        release.SetResult();

        Assert.That(await Task.WhenAll(first, fourth), Is.EqualTo(new[] { 1, 4 }));
        Assert.That(served, Is.EqualTo(new[] { 1, 4 }));

        Task<int> CallAsync(int value, TimeSpan timeout, CancellationToken token) =>
            node.CallAsync(node.Address, s_outer, value, new CallOptions { Timeout = timeout }, token).AsTask();
    }

    private static async Task<Node> StartAsync(MemoryCluster cluster, string name, int places)
    {
        Node node = await cluster.StartAsync(name, options => options.HandlerConcurrencyLimit = places);
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        return node;
    }

    private static Task<int[]> CallManyAsync(Node caller, Node target, int count, MemoryCluster cluster) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(
            value => caller.CallAsync(target.Address, s_outer, value, s_patient, cluster.Token).AsTask()));
}
