using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>Each way to write a handler or an owner's call compiles, and runs.</summary>
internal sealed class HandlerOverloadTests
{
    [Test]
    public Task Handler_should_return_either_kind_of_task() => TestCluster.RunAsync(1, static async cluster =>
    {
        RpcMethod<int, int>[] queries = [.. Enumerable.Range(0, 4).Select(static i => RpcMethod.Create<int, int>($"query{i}"))];
        RpcMethod<int, Nothing>[] commands = [.. Enumerable.Range(0, 4).Select(static i => RpcMethod.Create<int, Nothing>($"command{i}"))];
        TestHost host = await cluster.StartAsync("web", web => web.Services.AddSingleton<Adder>()
            .AddNodeGroupsHandler(queries[0], static (Adder adder, int n, CancellationToken _) => adder.AddAsync(n))
            .AddNodeGroupsHandler(queries[1], static (Adder adder, int n, CallContext _, CancellationToken _) => adder.AddAsync(n))
            .AddNodeGroupsHandler(queries[2], static async (Adder adder, int n, CancellationToken _) => await adder.AddAsync(n))
            .AddNodeGroupsHandler(queries[3], static async (Adder adder, int n, CallContext _, CancellationToken _) => await adder.AddAsync(n))
            .AddNodeGroupsHandler(commands[0], static (Adder adder, int n, CancellationToken _) => adder.RecordAsync(n))
            .AddNodeGroupsHandler(commands[1], static (Adder adder, int n, CallContext _, CancellationToken _) => adder.RecordAsync(n))
            .AddNodeGroupsHandler(commands[2], static async (Adder adder, int n, CancellationToken _) => await adder.RecordAsync(n))
            .AddNodeGroupsHandler(commands[3], static async (Adder adder, int n, CallContext _, CancellationToken _) => await adder.RecordAsync(n)));
        List<int> sums = [];

        for (int i = 0; i < 4; i++)
        {
            await host.Node.CallAsync(host.Address, commands[i], 10);
            sums.Add(await host.Node.CallAsync(host.Address, queries[i], 1));
        }

        Assert.That(sums, Is.EqualTo([11, 22, 33, 44]));
    });

    [Test]
    public Task Owner_call_should_take_a_token_without_options() => TestCluster.RunAsync(1, static async cluster =>
    {
        RpcMethod<int, int> add = RpcMethod.Create<int, int>("add");
        INode node = (await cluster.StartAsync("web", web => web.Services.AddSingleton<Adder>()
            .AddNodeGroupsHandler(add, static (Adder adder, int n, CancellationToken _) => adder.AddAsync(n)))).Node;

        Assert.That(await node.CallOwnerAsync("all", "key", add, 1, CancellationToken.None), Is.EqualTo(1));
        Assert.That(await node.CallOwnerAsync("all", "key", add, 1, default), Is.EqualTo(2));
        Assert.That(node.CallOwnerAsync("all", "key", add, 1, new CancellationToken(canceled: true)).AsTask().IsCanceled);
    });

    private sealed class Adder(TimeProvider clock)
    {
        private int _sum;

        public ValueTask<int> AddAsync(int number) => ValueTask.FromResult(_sum += number);

        public async ValueTask RecordAsync(int number)
        {
            await Task.Delay(Seconds(0.1), clock);
            _sum += number;
        }
    }
}
