namespace NodeGroups.Tests;

/// <summary>Callers wait for news in more handlers than may run. Who brings the news must get through.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LongPollingTests : IDisposable
{
    private const int Places = 8;
    private const int Callers = Places + 3;

    private static readonly RpcMethod<int, int> s_poll =
        RpcMethod.Create("test.poll", TestJson.Default.Int32, TestJson.Default.Int32);

    private static readonly RpcMethod<int, int> s_publish =
        RpcMethod.Create("test.publish", TestJson.Default.Int32, TestJson.Default.Int32);

    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    private readonly Gathering _all = new(Places);
    private readonly TaskCompletionSource<int> _news = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Test]
    public async Task News_should_be_served_while_callers_wait_for_them_in_all_places()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster);
        Node client = await cluster.StartAsync("client");

        await PollAndPublishAsync(client, node.Address, cluster);
    }

    [Test]
    public async Task News_should_be_served_through_another_node_whose_handlers_forward_all_calls()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster);
        Node gateway = await cluster.StartAsync("gateway");
        gateway.Handle(s_poll, (value, _, token) => PassOnAsync(s_poll, value, token));
        gateway.Handle(s_publish, (value, _, token) => PassOnAsync(s_publish, value, token));

        await PollAndPublishAsync(gateway, gateway.Address, cluster);

        ValueTask<int> PassOnAsync(RpcMethod<int, int> method, int value, CancellationToken token) =>
            gateway.CallAsync(node.Address, method, value, s_patient, token);
    }

    public void Dispose() => _all.Dispose();

    private async Task<Node> StartAsync(MemoryCluster cluster)
    {
        Node node = await cluster.StartAsync("n0", options => options.HandlerConcurrencyLimit = Places);
        node.Handle(s_poll, async (_, _, token) =>
        {
            if (!_news.Task.IsCompleted)
            {
                await _all.MeetAsync(token);
            }

            return await _news.Task.WaitAsync(token);
        });
        node.Handle(s_publish, (value, _, _) =>
        {
            _news.SetResult(value);
            return ValueTask.FromResult(value);
        });
        return node;
    }

    private async Task PollAndPublishAsync(Node client, NodeAddress target, MemoryCluster cluster)
    {
        Task<int[]> polls = Task.WhenAll(Enumerable.Range(0, Callers).Select(
            value => client.CallAsync(target, s_poll, value, s_patient, cluster.Token).AsTask()));
        await _all.Complete.WaitAsync(cluster.Token);

        Assert.That(await client.CallAsync(target, s_publish, 7, null, cluster.Token), Is.EqualTo(7));
        Assert.That(await polls, Is.All.EqualTo(7));
    }
}
