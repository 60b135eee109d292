using System.Text.Json;
using NodeGroups.Protocol;

namespace NodeGroups.Testing.Tests;

/// <summary>Operations of which one part ends before a deadline, while another runs into it. In real time, a busy machine
/// would let both run into it.</summary>
internal sealed class DeadlineTests
{
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("test.echo");

    [Test]
    public Task Group_call_should_give_each_member_its_own_outcome() => TestCluster.RunAsync(1, static async cluster =>
    {
        INode[] nodes = [.. (await cluster.StartManyAsync(7)).Select(static host => host.Node)];
        nodes[0].Handle(s_echo, static (value, _, _) => ValueTask.FromResult(value));
        nodes[1].Handle(RpcMethod.Create<int, int>("test.other"), static (value, _, _) => ValueTask.FromResult(value));
        nodes[3].Handle(RpcMethod.Create<bool, bool>(s_echo.Name), static (value, _, _) => ValueTask.FromResult(value));
        nodes[4].Handle<int, int>(s_echo, static (_, _, _) => throw new InvalidOperationException("no stock"));
        _ = HandleUntilCancelledAsync(nodes[5]);
        IGroup all = nodes[6].All;

        GroupReply<int> typed = await all.CallAllAsync(s_echo, 7);
        GroupReply<JsonElement> json = await all.CallAllAsync(RpcMethod.Json(s_echo.Name), JsonSerializer.SerializeToElement(7));

        Assert.That(typed.Find(nodes[0].Id)!.Value, Is.EqualTo(7));
        Assert.That(json.Find(nodes[0].Id)!.Value.GetInt32(), Is.EqualTo(7));
        AssertOutcomes(typed);
        AssertOutcomes(json);

        void AssertOutcomes<T>(GroupReply<T> reply)
        {
            MemberReply<T>[] others = [.. nodes[..6].Select(node => reply.Find(node.Id)!)];
            Assert.That(reply, Has.Count.EqualTo(nodes.Length));
            Assert.That(others.Select(static one => one.Error?.Reason ?? CallResult.Replied), Is.EqualTo(
            [
                CallResult.Replied, CallResult.UnknownMethod, CallResult.UnknownService, CallResult.BadArgument,
                CallResult.HandlerFailed, CallResult.TimedOut,
            ]));
            Assert.That(others[4].Status, Is.EqualTo(ReplyStatus.Faulted));
            Assert.That(others[4].Error!.Message, Is.EqualTo("InvalidOperationException: no stock"));
            Assert.That(others[5].Status, Is.EqualTo(ReplyStatus.TimedOut));
            Assert.That(others[5].Latency, Is.GreaterThan(others[0].Latency));
            Assert.That(others.Select(static one => one.Latency), Is.All.GreaterThan(TimeSpan.Zero));
        }
    });

    [Test]
    public Task Streaming_should_end_at_the_deadline_with_an_outcome_for_each_member() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            hosts[0].Node.Handle(s_echo, static (value, _, _) => ValueTask.FromResult(value));
            Task cancelled = HandleUntilCancelledAsync(hosts[1].Node);

            List<MemberReply<int>> replies = await hosts[0].Node.All.CallEachAsync(s_echo, 1).ToListAsync();

            Assert.That(replies, Has.Count.EqualTo(3));
            Assert.That(replies[^1].Member.Id, Is.EqualTo(hosts[1].Node.Id));
            Assert.That(replies[^1].Status, Is.EqualTo(ReplyStatus.TimedOut));
            await cancelled;
        });

    [Test]
    public Task Node_that_its_source_names_alone_should_start_a_cluster() => TestCluster.RunAsync(1, static async cluster =>
    {
        NodeAddress own = new("10.0.0.9", 7400);

        TestHost alone = await cluster.StartAsync(
            "alone",
            host => host.Services.AddNodeGroups(options => options.SeedSources.Add(new Source(own))),
            new TestHostSetup { Address = own, KeepsSeeds = true });

        Assert.That(alone.Sees(), Is.EqualTo(["alone"]));
    });

    [Test]
    public Task Start_should_report_why_no_seed_node_was_found() => TestCluster.RunAsync(1, static async cluster =>
    {
        JoinFailedException failure = await Failure.OfAsync<JoinFailedException>(cluster.StartAsync(
            "alone",
            static host => host.Services.AddNodeGroups(static options =>
            {
                options.SeedsFile = "/nowhere/seeds";
                options.SeedSources.Add(new Source());
                options.SeedSources.Add(new Source(new NodeAddress("0.0.0.0", 7400)));
            }),
            new TestHostSetup { KeepsSeeds = true }));

        Assert.That(failure.Message, Does.Contain(Path.GetFullPath("/nowhere/seeds"))
            .And.Contain("The source returned no addresses.")
            .And.Contain("The source returned an address without a host or port."));
    });

    /// <returns>A task that completes when a call was cancelled.</returns>
    private static Task HandleUntilCancelledAsync(INode node)
    {
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(s_echo, async (value, _, token) =>
        {
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancelled.TrySetResult();
            return value;
        });
        return cancelled.Task;
    }

    private sealed class Source(params NodeAddress[] found) : ISeedSource
    {
        public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken) => new(found);
    }
}
