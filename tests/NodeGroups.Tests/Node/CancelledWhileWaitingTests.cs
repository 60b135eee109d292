using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>The exception of a cancelled operation has the caller's token.</summary>
internal sealed class CancelledWhileWaitingTests
{
    private static readonly RpcMethod<string, string> s_echo = RpcMethod.Create<string, string>("test.echo");
    private static readonly CallOptions s_quorum = new() { Quorum = 2 };

    private static readonly TestCaseData<Operation>[] s_operations =
    [
        Case("Call", async (node, other, token) => await node.CallAsync(other.Address, s_echo, "", null, token)),
        Case("CallAny", async (node, _, token) => await node.All.CallAnyAsync(s_echo, "", null, token)),
        Case("CallAll", async (node, _, token) => await node.All.CallAllAsync(s_echo, "", null, token)),
        Case("CallQuorum", async (node, _, token) => await node.All.CallAllAsync(s_echo, "", s_quorum, token)),
        Case("CallFirst", async (node, _, token) => await node.All.CallFirstAsync(s_echo, "", null, token)),
        Case("CallEach", async (node, _, token) =>
            await node.All.CallEachAsync(s_echo, "", null, token).FirstAsync(reply => reply.HasValue, token)),
        Case("CallEachWithCancellation", async (node, _, token) =>
            await node.All.CallEachAsync(s_echo, "").LastAsync(token)),
        Case("Callback", async (node, other, token) => await node.Callbacks.InvokeAsync(
            other.Callbacks.Create(
                (value, _, _) => ValueTask.FromResult(value), TestJson.Default.Int32, TestJson.Default.Int32),
            1,
            TestJson.Default.Int32,
            TestJson.Default.Int32,
            null,
            token)),
        Case("WaitForMembers", async (node, _, token) => await node.All.WaitForMembersAsync(99, token)),
        Case("WaitForView", async (node, _, token) => await node.All.WaitForViewAsync(_ => false, token)),
        Case("Watch", async (node, _, token) => await node.All.WatchAsync(token).LastAsync(token)),
        Case("Join", async (node, _, token) => await node.JoinAsync("group", null, token)),
        Case("Put", async (node, _, token) => await node.All.PutGroupAsync("other", [node.Address], token)),
        Case("GetGroup", async (node, _, token) => await node.All.GetGroupAsync("all", token)),
        Case("Status", async (node, _, token) => await node.All.GetStatusAsync(token)),
        Case("Schedule", async (node, _, token) => await node.All.ScheduleAsync(
            TimeSpan.FromHours(1), s_echo, "", cancellationToken: token)),
        Case("Activate", async (node, _, token) => await node.All.ActivateServiceAsync("offer", default, token)),
    ];

    private delegate Task Operation(Node node, Node other, CancellationToken cancellationToken);

    [TestCaseSource(nameof(s_operations))]
    public async Task Operation_should_end_with_the_token_of_the_caller_that_cancels(object operation)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(s_echo, (text, _, _) => ValueTask.FromResult(text));
        await nodes[1].JoinAsync("group", null, cluster.Token);
        await nodes[0].All.WaitForViewAsync(
            view => view.Find(nodes[1].Id)!.Groups.Contains((GroupName)"group"), cluster.Token);
        using CancellationTokenSource cancellation = new();
        cluster.Network.Loss = 1;

        Task waiting = ((Operation)operation)(nodes[0], nodes[1], cancellation.Token);
        Assert.That(waiting.IsCompleted, Is.False);
        await cancellation.CancelAsync();

        Assert.That(
            async () => await waiting.WaitAsync(cluster.Token),
            Throws.InstanceOf<OperationCanceledException>()
                .With.Property("CancellationToken").EqualTo(cancellation.Token));
        cluster.Network.Loss = 0;
    }

    private static TestCaseData<Operation> Case(string name, Operation operation) =>
        new(operation) { TestName = $"{name}_should_end_with_the_token_of_who_cancels" };
}
