using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary><c>CallAnyAsync</c> over each kind of transport. The nodes do not form a cluster, so every connection
/// starts cold, and no failure detection removes a member.</summary>
[TestFixture(Medium.Tcp)]
[TestFixture(Medium.Memory)]
[TestFixture(Medium.Custom)]
[TestFixture(Medium.CustomWithoutConnected)]
internal sealed class CallAnyTransportTests(CallAnyTransportTests.Medium medium)
{
    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromMinutes(1) };

    internal enum Medium
    {
        Tcp,
        Memory,
        Custom,
        CustomWithoutConnected,
    }

    [Test]
    public async Task Kill_should_fail_the_running_call_and_no_later_one()
    {
        InMemoryNetwork network = new();
        await using Node caller = await StartAsync(network, "caller");
        await using Node one = await StartAsync(network, "one");
        await using Node other = await StartAsync(network, "other");
        TaskCompletionSource<Node> running = new(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (Node worker in new[] { one, other })
        {
            worker.Handle(Methods.Echo, async (value, _, cancellationToken) =>
            {
                await Task.Delay(running.TrySetResult(worker) ? Timeout.Infinite : 0, cancellationToken);
                return value;
            });
        }

        IGroup workers = caller.Groups.Put("workers", [one.Address, other.Address]);
        Task<int> first = workers.CallAnyAsync(Methods.Echo, 0, s_patient).AsTask();
        Kill(await running.Task);

        CallFailedException failure = Assert.ThrowsAsync<CallFailedException>(() => first)!;
        Assert.That(failure.Status, Is.EqualTo(ReplyStatus.Unreachable));
        for (int i = 1; i <= 20; i++)
        {
            Assert.That(await workers.CallAnyAsync(Methods.Echo, i, s_patient), Is.EqualTo(i));
        }
    }

    [Test]
    public async Task Burst_on_a_cold_connection_should_run_each_call_once()
    {
        const int Calls = 3000;
        InMemoryNetwork network = new();
        await using Node caller = await StartAsync(network, "caller");
        await using Node worker = await StartAsync(network, "worker");
        RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> store = RpcMethod.CreateBytes("store");
        int runs = 0;
        worker.Handle(store, (_, _, _) =>
        {
            Interlocked.Increment(ref runs);
            return default;
        });
        IGroup workers = caller.Groups.Put("workers", [worker.Address]);
        ReadOnlyMemory<byte> argument = new byte[4096];

        await Task.WhenAll(
            Enumerable.Range(0, Calls).Select(_ => workers.CallAnyAsync(store, argument, s_patient).AsTask()));

        Assert.That(runs, Is.EqualTo(Calls));
    }

    /// <summary>An abort alone disposes a custom transport, which closes its connections gracefully.</summary>
    private static void Kill(Node node)
    {
        if (node.Context.Transport
            is OpaqueTransport { Inner: WrappingTransport { Inner: IInspectableTransport inner } })
        {
            inner.Abort();
        }

        node.Abort();
    }

    private async Task<Node> StartAsync(InMemoryNetwork network, string name)
    {
        NodeOptions options = TolerantOptions.Local();
        if (medium != Medium.Tcp)
        {
            options.Listen = new NodeAddress(name, 7400);
            options.TransportFactory =
                medium == Medium.Memory ? network : new WrappingTransport(network) { Deliver = Deliver };
        }

        return await Node.StartAsync(options);
    }

    private IEnumerable<ReceivedFrame> Deliver(ReceivedFrame received) =>
        medium == Medium.CustomWithoutConnected && received.Signal == PeerSignal.Connected ? [] : [received];
}
