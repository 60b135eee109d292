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
        EndBudget budget = new(TimeSpan.FromSeconds(10), hasChildren: false, time);
        Task leaving = new NodeShutdown(node, budget).LeaveAsync();

        List<double> waits = [];
        foreach (EndPart _ in new[] { EndPart.Handlers, EndPart.Services })
        {
            TimeSpan wait = await time.Waits.ReadAsync(cluster.Token);
            waits.Add(Math.Round(wait.TotalSeconds, 3));
            time.Advance(wait);
        }

        mayEnd.SetResult();
        await leaving.WaitAsync(cluster.Token);
        Assert.That(waits, Is.EqualTo(new[] { 7, 0.5 }));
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
