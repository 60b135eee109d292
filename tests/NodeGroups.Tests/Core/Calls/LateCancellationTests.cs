using System.Runtime.CompilerServices;

namespace NodeGroups.Tests;

/// <summary>Cancelling a call that has just ended must not end another one.</summary>
internal sealed class LateCancellationTests
{
    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    [Test]
    public async Task Cancelling_a_call_that_has_ended_should_leave_the_next_one_alone()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("n0");
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        node.Handle(Methods.EchoFlag, async (flag, _, token) =>
        {
            await release.Task.WaitAsync(token);
            return flag;
        });
        using CancellationTokenSource late = new();
        ValueTaskAwaiter<int> first =
            AwaiterOf(node.CallAsync(node.Address, Methods.Echo, 7, s_patient, late.Token));
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        first.UnsafeOnCompleted(ended.SetResult);
        await ended.Task.WaitAsync(cluster.Token);

        // The first call has ended, but nobody has read its outcome: its token is still heard.
        Task<bool> second = node.CallAsync(node.Address, Methods.EchoFlag, true, s_patient, cluster.Token).AsTask();
        await late.CancelAsync();
        node.Runtime.CatchUp();
        release.SetResult();

        Assert.That(await second, Is.True);
        Assert.That(first.GetResult(), Is.EqualTo(7));
    }

    private static ValueTaskAwaiter<int> AwaiterOf(ValueTask<int> call) => call.GetAwaiter();
}
