namespace NodeGroups.Tests;

/// <summary>Nodes whose start waits for others.</summary>
internal sealed class MinimumMembersTests
{
    [Test]
    public async Task Nodes_should_wait_for_each_other_and_start_together()
    {
        await using MemoryCluster cluster = new();
        NodeOptions options = Options(cluster, 0, 3);
        TaskCompletionSource<INode> created = new();
        Task<Node>[] starts =
        [
            NodeStart.RunAsync(options, new StartPlan { Created = created.SetResult }, cluster.Token).AsTask(),
            Node.StartAsync(Options(cluster, 1, 3), cluster.Token).AsTask(),
        ];
        INode first = await created.Task;
        await first.All.WaitForMembersAsync(2, cluster.Token);

        Assert.That(starts[0].IsCompleted || starts[1].IsCompleted, Is.False);
        Assert.That(first.GetHealth(), Is.EqualTo(
            new NodeHealth(false, true, false, "The node is waiting until the cluster has 3 members "
                + "(MinimumMembers).")));

        await using Node last = await Node.StartAsync(Options(cluster, 2, 3), cluster.Token);
        await using Node one = await starts[0];
        await using Node two = await starts[1];
        Assert.That(first.GetHealth().IsReady, Is.True);
        Assert.That(last.All.View.Members, Has.Count.EqualTo(3));
    }

    /// <summary>It may have restarted at another address, or be behind a network failure.</summary>
    [Test]
    public async Task Member_that_does_not_see_this_node_should_not_count()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        Queue<TaskCompletionSource<bool>> answers = new([new(), new()]);
        TaskCompletionSource<bool>[] all = [.. answers];
        TaskCompletionSource second = new();
        MemberWait wait = new(nodes[0].Context, 2, (_, _) =>
        {
            TaskCompletionSource<bool> answer = answers.Dequeue();
            if (answers.Count == 0)
            {
                second.SetResult();
            }

            return answer.Task;
        });

        Task waiting = wait.RunAsync(cluster.Token);
        all[0].SetResult(false);
        await second.Task;

        Assert.That(wait.Found, Is.EqualTo(1));
        Assert.That(waiting.IsCompleted, Is.False);

        all[1].SetResult(true);
        await waiting;
        Assert.That(wait.Found, Is.EqualTo(2));
    }

    private static NodeOptions Options(MemoryCluster cluster, int index, int minimum)
    {
        NodeOptions options = cluster.Options($"n{index}");
        options.Seeds.Clear();
        for (int i = 0; i < 3; i++)
        {
            options.Seeds.Add(new NodeAddress($"n{i}", 7400));
        }

        options.MinimumMembers = minimum;
        return options;
    }
}
