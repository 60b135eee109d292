using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Counts the memory that calls allocate, on both nodes together.</summary>
[NonParallelizable]
internal sealed class CallAllocationTests
{
    private const int Callers = 64;
    private const int CallsOfEach = 100;

#if DEBUG
    /// <summary>Some 920 are needed: here, each async method is an object.</summary>
    private const int LimitBytes = 1150;
#else
    /// <summary>Some 440 are needed.</summary>
    private const int LimitBytes = 520;
#endif

    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_method =
        RpcMethod.CreateBytes("test.nothing");

    [Test]
    public async Task Call_should_give_its_value_whenever_it_is_awaited()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        await using Node node = await Node.StartAsync(TolerantOptions.Local(), safety.Token);
        TaskCompletionSource<int> answer = new();
        RpcMethod<int, int> method = RpcMethod.Create<int, int>("test.answer");
        node.Handle(method, (_, _, _) => new ValueTask<int>(answer.Task));

#pragma warning disable CA2012 // Applications should await a ValueTask once, but some do not.
        ValueTask<int> call = node.CallAsync(node.Address, method, 0, null, safety.Token);
        Task<int>[] awaited = [call.AsTask(), call.AsTask()];
        answer.SetResult(7);

        Assert.That(await Task.WhenAll(awaited), Is.EqualTo(new[] { 7, 7 }));
        await node.CallAsync(node.Address, method, 0, null, safety.Token);
        Assert.That(await call, Is.EqualTo(7));
#pragma warning restore CA2012
    }

    [TestCase(0)]
    [TestCase(64)]
    public async Task Call_should_allocate_little_besides_what_it_delivers(int contentBytes)
    {
        // The frames have the content, and both applications may keep it.
        int limit = LimitBytes + (contentBytes == 0 ? 0 : 4 * (contentBytes + 24));
        byte[] content = new byte[contentBytes];
        using CancellationTokenSource safety = new(TimeSpan.FromMinutes(4));
        await using Node server = await Node.StartAsync(TolerantOptions.Local(), safety.Token);
        NodeOptions options = TolerantOptions.Local();
        options.Seeds.Add(server.Address);
        await using Node caller = await Node.StartAsync(options, safety.Token);
        server.Handle(s_method, static (argument, _, _) => ValueTask.FromResult(argument));

        // The count falls until the code is optimized and objects of earlier calls are used again. No number of rounds
        // ensures that, because the runtime optimizes after a delay, which is longer on one core.
        using CancellationTokenSource warmUp = new(TimeSpan.FromMinutes(3));
        long bytes = long.MaxValue;
        while (bytes > limit && !warmUp.IsCancellationRequested)
        {
            long before = GC.GetTotalAllocatedBytes(precise: true);
            await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Task.Run(CallAsync, safety.Token)));
            bytes = (GC.GetTotalAllocatedBytes(precise: true) - before) / (Callers * CallsOfEach);
        }

        Assert.That(bytes, Is.LessThanOrEqualTo(limit));

        // Not in the context of the test, which allocates for each await.
        async Task CallAsync()
        {
            for (int i = 0; i < CallsOfEach; i++)
            {
                await caller.CallAsync(server.Address, s_method, content, null, safety.Token);
            }
        }
    }
}
