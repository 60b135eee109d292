using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>More blocked handlers than the pool has threads do not disturb other work.</summary>
[NonParallelizable]
internal sealed class BlockingHandlerTests
{
    private static readonly RpcMethod<bool, bool> s_block =
        RpcMethod.Create("test.block", TestJson.Default.Boolean, TestJson.Default.Boolean);

    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    [TestCase(false)]
    [TestCase(true)]
    public async Task Handlers_that_block_should_delay_neither_quick_calls_nor_probes(bool afterWaiting)
    {
        int count = ThreadPool.ThreadCount + 200;
        using CountdownEvent left = new(count);
        using ManualResetEventSlim release = new();
        TaskCompletionSource allBlock = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        Node busy = await cluster.StartAsync("busy", options => options.HandlerConcurrencyLimit = count + 1);
        busy.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        busy.Handle(s_block, async (waits, _, token) =>
        {
            if (waits)
            {
                await Task.Yield();
            }

            if (left.Signal())
            {
                allBlock.SetResult();
            }

            release.Wait(token);
            return waits;
        });
        Task<bool>[] blocking = [.. Enumerable.Range(0, count).Select(
            _ => caller.CallAsync(busy.Address, s_block, afterWaiting, s_patient, cluster.Token).AsTask())];
        try
        {
            await allBlock.Task.WaitAsync(cluster.Token);
            Assert.That(await caller.CallAsync(busy.Address, Methods.Echo, 7, s_patient, cluster.Token), Is.EqualTo(7));
            await WaitForProbeAsync(caller.Name, cluster.Token);
            Assert.That(blocking.Count(call => call.IsCompleted), Is.Zero);
        }
        finally
        {
            release.Set();
        }

        Assert.That(await Task.WhenAll(blocking), Is.All.EqualTo(afterWaiting));
    }

    [Test]
    public async Task Subscribers_that_block_after_an_await_should_get_threads_of_their_own()
    {
        int count = ThreadPool.ThreadCount + 200;
        using CountdownEvent left = new(count);
        using ManualResetEventSlim release = new();
        TaskCompletionSource allBlock = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services =>
        {
            for (int i = 0; i < count; i++)
            {
                services.AddNodeGroupsSubscriber(Methods.Numbers, async (INode _, Rumor<int> _, CancellationToken stop) =>
                {
                    await Task.Delay(1, stop);
                    _ = left.Signal() && allBlock.TrySetResult();
                    release.Wait(stop);
                });
            }
        });
        await host.StartAsync();
        try
        {
            await host.GetNode().All.GossipAsync(Methods.Numbers, 1);
            await allBlock.Task.OrTimeoutAsync();

            ThreadPool.GetMinThreads(out int minimum, out _);
            Assert.That(minimum, Is.AtLeast(count / 2), "by itself, the pool adds one or two a second");
        }
        finally
        {
            release.Set();
            await host.StopAsync();
        }
    }

    [Test]
    public async Task Readers_that_block_should_get_threads_of_their_own_and_be_named()
    {
        int count = ThreadPool.ThreadCount + 200;
        Topic<ReadOnlyMemory<byte>> topic = Topic.CreateBytes("test.block");
        using CountdownEvent left = new(count);
        using ManualResetEventSlim release = new();
        TaskCompletionSource allBlock = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<string> warning = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FakeLoggers loggers = new(line =>
        {
            if (line.Contains("instead of blocking", StringComparison.Ordinal))
            {
                warning.TrySetResult(line);
            }
        });
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("busy", options => options.LoggerFactory = loggers);
        Task[] readers = [.. Enumerable.Range(0, count).Select(_ => BlockAsync(node.All.Subscribe(topic)))];
        try
        {
            await node.All.GossipAsync(topic, new byte[1], cluster.Token);
            await allBlock.Task.WaitAsync(cluster.Token);

            ThreadPool.GetMinThreads(out int minimum, out _);
            Assert.That(minimum, Is.AtLeast(count / 2), "by itself, the pool adds one or two a second");
            Assert.That(
                await warning.Task.WaitAsync(cluster.Token),
                Does.Contain("Subscribers of topic test.block in group all"));
        }
        finally
        {
            release.Set();
            await Task.WhenAll(readers);
        }

        async Task BlockAsync(ISubscription<ReadOnlyMemory<byte>> subscription)
        {
            await using IAsyncEnumerator<Rumor<ReadOnlyMemory<byte>>> reader = subscription.GetAsyncEnumerator(cluster.Token);

            // Not in the context of the test, to which the reader would be posted.
            await reader.MoveNextAsync().ConfigureAwait(false);
            if (left.Signal())
            {
                allBlock.SetResult();
            }

            release.Wait(cluster.Token);
        }
    }

    [Test]
    public async Task Handlers_that_block_should_be_served_side_by_side_when_the_thread_pool_is_left_alone()
    {
        const int Count = 3;
        AppContext.SetSwitch(PoolWatch.SwitchName, false);
        try
        {
            using CountdownEvent left = new(Count);
            await using MemoryCluster cluster = new();
            Node node = await cluster.StartAsync("alpha");
            node.Handle(s_block, (_, _, token) =>
            {
                left.Signal();
                left.Wait(token);
                return ValueTask.FromResult(true);
            });

            bool[] replies = await Task.WhenAll(Enumerable.Range(0, Count).Select(
                _ => node.CallAsync(node.Address, s_block, true, s_patient, cluster.Token).AsTask()));

            Assert.That(replies, Is.All.True);
            Assert.That(PoolWatch.Shared, Is.Null, "nothing raises the pool's minimum");
        }
        finally
        {
            AppContext.SetSwitch(PoolWatch.SwitchName, true);
        }
    }

    [Test]
    public async Task Handler_that_blocks_many_threads_should_be_named()
    {
        // An earlier test may have raised the minimum, below which the pool adds threads without starving.
        ThreadPool.GetMinThreads(out int minimum, out _);
        int count = Math.Max(minimum, ThreadPool.ThreadCount) + 20;
        TaskCompletionSource named = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FakeLoggers loggers = new(line =>
        {
            if (line.Contains(s_block.Name, StringComparison.Ordinal))
            {
                named.TrySetResult();
            }
        });
        using ManualResetEventSlim release = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("busy", options => options.LoggerFactory = loggers);
        node.Handle(s_block, (value, _, token) =>
        {
            release.Wait(token);
            return ValueTask.FromResult(value);
        });
        Task<bool>[] blocking = [.. Enumerable.Range(0, count).Select(
            _ => node.CallAsync(node.Address, s_block, true, s_patient, cluster.Token).AsTask())];
        try
        {
            await named.Task.WaitAsync(cluster.Token);
        }
        finally
        {
            release.Set();
        }

        await Task.WhenAll(blocking);
        FakeLogRecord line = loggers.Lines.GetSnapshot().Single(line => line.Id.Id == 1303);
        Assert.That(line.Level, Is.EqualTo(LogLevel.Warning));
        Assert.That(line.Message, Does.Contain("Use await in the handler instead of blocking").IgnoreCase);
    }

    private static async Task WaitForProbeAsync(string prober, CancellationToken cancellationToken)
    {
        TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == NodeGroupsTelemetry.ProbeDuration)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            if (tags.Contains(new(NodeGroupsTelemetry.NodeTag, prober)))
            {
                answered.TrySetResult();
            }
        });
        listener.Start();
        await answered.Task.WaitAsync(cancellationToken);
    }
}
