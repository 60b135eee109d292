using System.Collections.Concurrent;

namespace NodeGroups.Tests.Processes;

/// <summary>The order in which the parts of a node end.</summary>
internal sealed class EndOrderTests
{
    [Test]
    public async Task Node_should_leave_the_views_then_end_its_handlers_then_its_services_then_its_children()
    {
        await using SpawnFixture fixture = new();
        ConcurrentQueue<string> ended = new();
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Node other = await fixture.StartAsync("other");
        Node? node = null;
        EndingLauncher launcher = new(() => ended.Enqueue("child"));
        node = await fixture.StartWithAsync(launcher);
        NodeProcess child = await node.SpawnAsync(new NodeProcessOptions(), fixture.Token);
        other.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        node.Handle(Methods.Echo, async (value, _, _) =>
        {
            started.SetResult();
            await mayEnd.Task;

            // Time for the services to end, if they do not wait.
            for (int i = 0; i < 20; i++)
            {
                await node.CallAsync(other.Address, Methods.Echo, i, cancellationToken: fixture.Token);
            }

            ended.Enqueue("handler");
            return value;
        });
        node.Catalogue.Offer("test", (context, _) =>
        {
            context.OnRemoved(() =>
            {
                ended.Enqueue(child.Exited.IsCompleted ? "service after its child" : "service");
                return ValueTask.CompletedTask;
            });
            return ValueTask.CompletedTask;
        });
        await node.Local.ActivateServiceAsync("test", default, fixture.Token);
        Task<int> running =
            other.CallAsync(node.Address, Methods.Echo, 1, cancellationToken: fixture.Token).AsTask();
        await started.Task.WaitAsync(fixture.Token);

        Task ending = node.StopAsync(TimeSpan.FromMinutes(1));
        await other.All.WaitForViewAsync(view => !view.Contains(node.Id), fixture.Token);
        Assert.That(ended, Is.Empty);
        mayEnd.SetResult();
        await ending.WaitAsync(fixture.Token);
        Assert.That(await running, Is.EqualTo(1));
        Assert.That(ended, Is.EqualTo(new[] { "handler", "service", "child" }));
    }
}
