using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>Each part of a node's end has the time that is its own.</summary>
internal sealed class NodeShutdownTests
{
    [Test]
    public async Task Parts_that_hang_should_each_be_given_up_when_their_own_share_is_over()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await HangAsync(node, mayEnd.Task, cluster.Token);
        WaitingTimes time = new();
        ShutdownBudget budget = new(TimeSpan.FromSeconds(10), hasChildren: false, time);
        Task leaving = new NodeShutdown(node, budget).LeaveAsync();

        List<double> waits = [];
        foreach (ShutdownStep _ in new[] { ShutdownStep.Handlers, ShutdownStep.Services })
        {
            TimeSpan wait = await time.Waits.ReadAsync(cluster.Token);
            waits.Add(Math.Round(wait.TotalSeconds, 3));
            time.Advance(wait);
        }

        mayEnd.SetResult();
        await leaving.WaitAsync(cluster.Token);
        Assert.That(waits, Is.EqualTo(new[] { 7, 0.5 }));
    }

    [Test]
    public async Task Handler_should_start_a_child_while_its_node_stops()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", static options => options.Processes.Launcher = NodeLaunchers.InProcess());
        Node other = await cluster.StartAsync("beta");
        await node.All.WaitForMembersAsync(2, cluster.Token);
        node.Handle(Methods.Echo, async (_, call, token) =>
        {
            Task stopping = node.StopAsync(grace: null, cluster.Token);
            await other.All.WaitForViewAsync(view => !view.Contains(node.Id), token);
            await node.All.SpawnAsync(new NodeProcessOptions(), token);
            return stopping.IsCompleted ? 0 : node.Children.Count;
        });

        CallOptions options = new() { Timeout = TimeSpan.FromMinutes(1) };
        Assert.That(await other.CallAsync(node.Address, Methods.Echo, 0, options, cluster.Token), Is.EqualTo(1));
        await node.Stopped.WaitAsync(cluster.Token);
        await other.All.WaitForViewAsync(static view => view.Members.Count == 1, cluster.Token);
    }

    /// <summary>Gives a node a handler and a service that do not end.</summary>
    private static async Task HangAsync(Node node, Task mayEnd, CancellationToken cancellationToken)
    {
        node.Catalogue.Offer("test", (context, _) =>
        {
            context.OnRemoved(() => new ValueTask(mayEnd));
            return ValueTask.CompletedTask;
        });
        await node.All.ActivateServiceAsync("test", default, cancellationToken);
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(Methods.Count, async (_, _, _) =>
        {
            begun.SetResult();
            await mayEnd;
        });
        _ = node.CallAsync(node.Address, Methods.Count, 1, null, cancellationToken).AsTask();
        await begun.Task.WaitAsync(cancellationToken);
    }
}
