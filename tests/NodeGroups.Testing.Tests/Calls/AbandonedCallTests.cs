namespace NodeGroups.Testing.Tests;

/// <summary>Requests that still wait for their link when their calls end.</summary>
internal sealed class AbandonedCallTests
{
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_take = RpcMethod.CreateBytes("take");

    [Test]
    public Task Calls_that_have_ended_should_neither_run_nor_hold_up_later_ones([Values] bool isCancelled) =>
        TestCluster.RunAsync(1, isCancelled, static async (cluster, isCancelled) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            int runs = 0;
            hosts[1].Node.Handle(s_take, (_, _, _) =>
            {
                runs++;
                return ValueTask.FromResult(ReadOnlyMemory<byte>.Empty);
            });
            hosts[0].UploadLimit = 2_500_000;
            using CancellationTokenSource cancellation = new(isCancelled ? Seconds(2) : Timeout.InfiniteTimeSpan, cluster.Clock);

            Task calls = Task.WhenAll(Enumerable.Range(0, 200).Select(_ => CallAsync(500_000, cancellation.Token)));
            await calls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            int runsAtEnd = runs;

            Assert.That(await cluster.MeasureAsync(() => CallAsync(10, CancellationToken.None)), Is.LessThan(Seconds(0.5)));
            await cluster.DelayAsync(Seconds(60));

            // The small call, and the requests that had begun to leave.
            Assert.That(runs - runsAtEnd, Is.AtMost(3));

            Task CallAsync(int bytes, CancellationToken token) =>
                hosts[0].Node.CallAsync(hosts[1].Address, s_take, new byte[bytes], cancellationToken: token).AsTask();
        });

    [Test]
    public Task Replies_to_calls_that_have_ended_should_not_hold_up_later_ones() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(2);
        RpcMethod<int, byte[]> give = RpcMethod.Create<int, byte[]>("give");
        hosts[1].Node.Handle(give, static (bytes, _, _) => ValueTask.FromResult(new byte[bytes]));
        hosts[1].UploadLimit = 2_500_000;

        Task calls = Task.WhenAll(Enumerable.Range(0, 100).Select(_ => CallAsync(400_000)));
        await calls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.That(await cluster.MeasureAsync(() => CallAsync(10)), Is.LessThan(Seconds(0.5)));
        await cluster.DelayAsync(Seconds(60));
        Assert.That(hosts[1].BytesSent, Is.LessThan(6 * 2_500_000), "what has left before the deadline");

        Task CallAsync(int bytes) => hosts[0].Node.CallAsync(hosts[1].Address, give, bytes).AsTask();
    });
}
