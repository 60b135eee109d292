using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>The end of calls to several members, and the replies that count.</summary>
internal sealed class CallOutcomeTests
{
    [Test]
    public async Task Streaming_should_give_replies_as_they_come_and_end_with_the_quorum()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = [.. (await cluster.StartManyAsync(3)).OrderBy(node => node.Id)];
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        nodes[0].Handle(Methods.Echo, async (value, _, token) =>
        {
            await using CancellationTokenRegistration registration = token.Register(() => cancelled.TrySetResult());
            begun.SetResult();
            await cancelled.Task;
            return value;
        });
        foreach (Node node in nodes[1..])
        {
            node.Handle(Methods.Echo, async (value, _, token) =>
            {
                // A handler that has not begun when its call is given up never does.
                await begun.Task.WaitAsync(token);
                return value;
            });
        }

        List<NodeId> replied = [];
        CallOptions options = new() { Quorum = 2, Timeout = TimeSpan.FromSeconds(20) };
        await foreach (MemberReply<int> reply in nodes[1].All.CallEachAsync(Methods.Echo, 1, options, cluster.Token))
        {
            replied.Add(reply.Member.Id);
        }

        Assert.That(replied, Is.EquivalentTo(new[] { nodes[1].Id, nodes[2].Id }));
        await cancelled.Task.WaitAsync(cluster.Token);
    }

    [TestCase(CallKind.First)]
    [TestCase(CallKind.Quorum)]
    [TestCase(CallKind.Each)]
    public async Task Caller_that_has_enough_should_cancel_the_other_handlers(CallKind kind)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        nodes[0].Handle(Methods.Echo, async (value, _, token) =>
        {
            await begun.Task.WaitAsync(token);
            return value;
        });
        nodes[1].Handle(Methods.Echo, async (_, _, token) =>
        {
            begun.SetResult();
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancelled.SetResult();
            return 0;
        });
        IGroup all = nodes[0].All;
        CallOptions options = new() { Timeout = TimeSpan.FromHours(1) };

        int first = kind switch
        {
            CallKind.First => await all.CallFirstAsync(Methods.Echo, 7, options, cluster.Token),
            CallKind.Each => (await all.CallEachAsync(Methods.Echo, 7, options, cluster.Token).FirstAsync()).Value,
            _ => (await all.CallAllAsync(Methods.Echo, 7, options with { Quorum = 1 }, cluster.Token)).Results.Single(),
        };

        Assert.That(first, Is.EqualTo(7));
        await cancelled.Task.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Failure_should_not_count_for_a_quorum()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        TaskCompletionSource failureSeen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        nodes[1].Handle(Methods.Echo, async (value, _, token) =>
        {
            await failureSeen.Task.WaitAsync(token);
            return value;
        });
        CallOptions options = new() { Quorum = 1, Timeout = TimeSpan.FromSeconds(20) };
        List<ReplyStatus> came = [];
        await foreach (MemberReply<int> reply in nodes[0].All.CallEachAsync(Methods.Echo, 1, options, cluster.Token))
        {
            came.Add(reply.Status);
            failureSeen.TrySetResult();
        }

        Assert.That(came, Is.EqualTo(new[] { ReplyStatus.Faulted, ReplyStatus.Replied }));
    }

    [Test]
    public async Task Failure_should_not_end_a_call_of_all_with_a_quorum()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(Methods.Echo, async (value, _, token) =>
        {
            for (int turn = 0; turn < 50; turn++)
            {
                await nodes[1].All.GetStatusAsync(token);
            }

            return value;
        });
        CallOptions options = new() { Quorum = 1, Timeout = TimeSpan.FromSeconds(20) };
        GroupReply<int> reply = await nodes[0].All.CallAllAsync(Methods.Echo, 1, options, cluster.Token);
        Assert.That(reply.Find(nodes[0].Id)!.Status, Is.EqualTo(ReplyStatus.Faulted));
        Assert.That(reply.Find(nodes[1].Id)!.Status, Is.EqualTo(ReplyStatus.Replied));
    }

    [Test]
    public async Task Call_first_should_report_the_failure_of_the_member_with_the_handler()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        nodes[2].Handle(Methods.Echo, (_, _, _) => throw new InvalidOperationException("half done"));

        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].All.CallFirstAsync(Methods.Echo, 1, null, cluster.Token));

        Assert.That(failure!.Error.Reason, Is.EqualTo(CallResult.HandlerFailed));
    }

    [Test]
    public async Task Call_any_should_try_no_other_member_when_the_call_may_have_run()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        int runs = 0;
        foreach (Node node in nodes)
        {
            node.Handle(Methods.Echo, (_, _, _) =>
            {
                Interlocked.Increment(ref runs);
                throw new InvalidOperationException("half done");
            });
        }

        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].All.CallAnyAsync(Methods.Echo, 1, null, cluster.Token));
        Assert.That(failure!.Error.Reason, Is.EqualTo(CallResult.HandlerFailed));
        Assert.That(runs, Is.EqualTo(1));
    }
}
