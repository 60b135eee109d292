namespace NodeGroups.Tests;

/// <summary>A node that ends loses neither what it has published nor the calls that it has taken.</summary>
internal sealed class EndingNodeTests
{
    [TestCase(1_000)]
    [TestCase(100_000)]
    [TestCase(1_000_000)]
    public async Task Message_published_just_before_the_end_should_reach_every_member(int bytes)
    {
        Topic<ReadOnlyMemory<byte>> blobs = Topic.CreateBytes("blobs");
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(16);
        ISubscription<ReadOnlyMemory<byte>>[] readers = [.. nodes[1..].Select(node => node.All.Subscribe(blobs))];
        await nodes[0].All.GossipAsync(blobs, new byte[bytes], cluster.Token);
        await nodes[0].DisposeAsync();

        foreach (ISubscription<ReadOnlyMemory<byte>> reader in readers)
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> rumor in reader.WithCancellation(cluster.Token))
            {
                Assert.That(rumor.Value.Length, Is.EqualTo(bytes));
                break;
            }
        }
    }

    [Test]
    public async Task Call_that_was_taken_should_be_answered_though_the_node_has_left_the_views()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        TaskCompletionSource taken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        nodes[1].Handle(Methods.Echo, async (value, _, _) =>
        {
            taken.TrySetResult();
            await mayEnd.Task;
            return value;
        });
        Task<int> running = nodes[0].CallAsync(nodes[1].Address, Methods.Echo, 7, null, cluster.Token).AsTask();
        await taken.Task.WaitAsync(cluster.Token);
        Task ending = nodes[1].StopAsync(TimeSpan.FromMinutes(1));
        await nodes[0].All.WaitForViewAsync(view => view.Members.Count == 1, cluster.Token);
        mayEnd.SetResult();

        Assert.That(await running, Is.EqualTo(7));
        await ending.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Callers_of_any_member_should_not_notice_that_members_are_replaced()
    {
        await using MemoryCluster cluster = new();
        List<Node> serving = [];
        Node caller = await cluster.StartAsync("caller");
        await StartWorkerAsync();
        await StartWorkerAsync();
        using CancellationTokenSource over = new();
        Task<int>[] callers = [.. Enumerable.Range(0, 8).Select(_ => Task.Run(CallAsync))];
        for (int i = 0; i < 10; i++)
        {
            await StartWorkerAsync();
            await serving[i].DisposeAsync();
        }

        await over.CancelAsync();
        Assert.That((await Task.WhenAll(callers)).Sum(), Is.Positive);

        async Task StartWorkerAsync()
        {
            Node node = await cluster.StartAsync($"worker{serving.Count}", options =>
                options.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value)));
            await caller.All.WaitForViewAsync(view => view.Contains(node.Id), cluster.Token);
            serving.Add(node);
        }

        async Task<int> CallAsync()
        {
            int calls = 0;
            while (!over.IsCancellationRequested)
            {
                await caller.All.CallAnyAsync(Methods.Echo, calls++, null, cluster.Token);
            }

            return calls;
        }
    }
}
