using NodeGroups.Protocol;
using static NodeGroups.Testing.Tests.ClusterSteps;

namespace NodeGroups.Testing.Tests;

/// <summary>Bursts of calls among hosts with the heap of a container of 256 MiB.</summary>
internal sealed class SmallHeapCallTests
{
    private const int Heap = 192 << 20;

    /// <summary>Returns as many bytes as the start of its argument requests.</summary>
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_load =
        RpcMethod.CreateBytes("load");

    [TestCase(200, 4, 200_000)]
    [TestCase(60, 4, 900_000)]
    [TestCase(100, 500_000, 4)]
    [TestCase(85, 4, 900_000)]
    [TestCase(3000, 4, 20_000)]
    public Task Burst_for_a_healthy_peer_should_succeed(int count, int requestBytes, int replyBytes) =>
        TestCluster.RunAsync(1, new Burst(count, requestBytes, replyBytes), static async (cluster, burst) =>
        {
            TestHost[] hosts = await StartAsync(cluster, count: 2);

            Assert.That(await CallAsync(hosts[0], hosts[1], burst), Is.All.Null);
        });

    [Test]
    public Task Burst_of_callbacks_should_succeed() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster, count: 2);
        RemoteCallback<int, string> callback =
            hosts[1].Node.CreateCallback<int, string>(
                static (length, _, _) => ValueTask.FromResult(new string('x', length)));

        string[] replies = await Task.WhenAll(
            Enumerable.Range(0, 200).Select(_ => hosts[0].Node.InvokeAsync(callback, 200_000).AsTask()));

        Assert.That(replies.Select(static reply => reply.Length), Is.All.EqualTo(200_000));
    });

    [TestCase(120, 900_000, 4, CallResult.Busy)]
    [TestCase(120, 4, 900_000, CallResult.HandlerFailed)]
    [TestCase(6000, 4, 20_000, CallResult.HandlerFailed)]
    public Task Call_without_memory_should_fail_with_that_reason(
        int count, int requestBytes, int replyBytes, CallResult reason) =>
        TestCluster.RunAsync(1, (new Burst(count, requestBytes, replyBytes), reason), static async (cluster, test) =>
        {
            TestHost[] hosts = await StartAsync(cluster, count: 2);
            TimeSpan start = cluster.Elapsed;

            CallError[] errors = [.. (await CallAsync(hosts[0], hosts[1], test.Item1)).OfType<CallError>()];

            Assert.That(errors.Select(static error => error.Reason), Is.Not.Empty.And.All.EqualTo(test.reason));
            Assert.That(errors.Select(static error => error.Message), Is.All.Contains("no memory left"));
            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(2)));
            Assert.That(
                cluster.Transcript,
                Has.One.Contains("has no memory left for calls that are waiting to be sent"));
        });

    [Test]
    public Task Call_that_cannot_wait_for_a_handler_should_name_the_memory() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, count: 2, work: Seconds(1));

            CallError?[] errors = await CallAsync(hosts[0], hosts[1], new Burst(600, 100_000, 4));

            Assert.That(
                errors.OfType<CallError>().Select(static error => (error.Reason, error.Message)),
                Is.Not.Empty.And.All.EqualTo(
                    (CallResult.Busy, "The node has no memory left for calls that are waiting for a handler.")));
        });

    [Test]
    public Task Frozen_peers_should_share_one_limit_and_leave_it_to_a_healthy_peer() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Burst burst = new(100, 500_000, 4);
            TestHost[] hosts = await StartAsync(cluster, count: 5);
            Array.ForEach(hosts[2..], host => cluster.Pause(host, Seconds(60)));

            Task<CallError?[][]> frozen = Task.WhenAll(hosts[2..].Select(host => CallAsync(hosts[0], host, burst)));
            await cluster.DelayAsync(Seconds(0.1));
            int waiting = CountWaitingFrames(hosts[0]);

            Assert.That(waiting * burst.RequestBytes, Is.InRange(Heap / 3, Heap / 8 * 3));
            Assert.That(await CallAsync(hosts[0], hosts[1], burst), Is.All.Null);
            await frozen;
        });

    [Test]
    public Task Few_calls_to_a_paused_peer_should_outlast_a_burst_to_another() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, count: 3);
            Array.ForEach(hosts[1..], host => cluster.Pause(host, Seconds(0.5)));

            Task<CallError?[]> few = CallAsync(hosts[0], hosts[1], new Burst(35, 500_000, 4));
            CallError?[] many = await CallAsync(hosts[0], hosts[2], new Burst(200, 500_000, 4));

            Assert.That(many, Has.Some.Not.Null);
            Assert.That(await few, Is.All.Null);
        });

    [Test]
    public Task Suspected_peer_should_get_only_an_eighth_of_the_heap() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Burst burst = new(100, 500_000, 4);
            TestHost[] hosts = await StartAsync(cluster, count: 3);
            NodeId frozen = hosts[1].Node.Id;
            cluster.Pause(hosts[1], Seconds(60));
            await cluster.UntilAsync(() => hosts[0].Node.All.View.Find(frozen)!.Status == MemberStatus.Suspect);

            Task calls = CallAsync(hosts[0], hosts[1], burst);
            await cluster.DelayAsync(Seconds(0.1));
            int waiting = CountWaitingFrames(hosts[0]);

            Assert.That(waiting * burst.RequestBytes, Is.EqualTo(Heap / 8).Within(5).Percent);
            await calls;
        });

    private static async Task<TestHost[]> StartAsync(TestCluster cluster, int count, TimeSpan work = default)
    {
        for (int i = 0; i < count; i++)
        {
            TestHost host = await cluster.StartAsync($"h{i}", configure: null, new TestHostSetup { HeapLimit = Heap });
            host.UploadLimit = 125_000_000;
            host.Node.Handle(s_load, async (request, _, token) =>
            {
                await Task.Delay(work, cluster.Clock, token);
                return (ReadOnlyMemory<byte>)new byte[BitConverter.ToInt32(request.Span)];
            });
        }

        await cluster.DelayAsync(Seconds(5));
        return [.. cluster.Hosts];
    }

    private static int CountWaitingFrames(TestHost host) =>
        host.Get<NodeStarter>().Shared.Running.Runtime.Sender.Backlogs.Total;

    /// <returns>The error of each call; null for a success.</returns>
    private static Task<CallError?[]> CallAsync(TestHost caller, TestHost target, Burst burst)
    {
        byte[] request = new byte[burst.RequestBytes];
        BitConverter.TryWriteBytes(request, burst.ReplyBytes);
        return Task.WhenAll(Enumerable.Range(0, burst.Count).Select(async _ =>
        {
            try
            {
                await caller.Node.CallAsync(target.Address, s_load, request);
                return null;
            }
            catch (CallFailedException exception)
            {
                return exception.Error;
            }
        }));
    }

    internal sealed record Burst(int Count, int RequestBytes, int ReplyBytes);
}
