using System.Collections.Concurrent;
using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The frames, round trips and windows of forwarded requests on a network with a round trip.</summary>
internal sealed class HopSpeedTests
{
    private static readonly TimeSpan s_latency = TimeSpan.FromMilliseconds(0.75);
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    [Test]
    public Task Small_request_should_take_one_round_trip_and_two_frames() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        const int Requests = 500;
        TestHost[] hosts = await StartAsync(cluster);
        (long sent, long handled) = (Count(totals => totals.MessagesSent), Count(totals => totals.MessagesHandled));

        TimeSpan taken = await cluster.MeasureAsync(async () =>
        {
            for (int i = 0; i < Requests; i++)
            {
                await hosts[1].GetAsync("/jobs/1/name");
            }
        });

        Assert.That(taken / Requests / (2 * s_latency), Is.LessThan(1.05));
        Assert.That((Count(totals => totals.MessagesSent) - sent) / (double)Requests, Is.InRange(2, 2.5));
        Assert.That((Count(totals => totals.MessagesHandled) - handled) / (double)Requests, Is.InRange(2, 2.5));

        long Count(Func<NodeTotals, long> read) => hosts.Sum(host => read(host.Node.GetStatus().Totals));
    });

    /// <remarks>Stalled downloads keep all wide windows, which return when those end.</remarks>
    [Test]
    public Task Download_should_get_a_wide_window_unless_stalled_ones_have_all() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster);
        Assert.That(await MeasureMegabytesAsync(), Is.GreaterThan(400));

        List<HttpResponseMessage> stalled = [];
        while (stalled.Count < 20)
        {
            stalled.Add(await hosts[1].OpenAsync("/jobs/1/download?blocks=1000"));
            await (await stalled[^1].Content.ReadAsStreamAsync()).ReadExactlyAsync(new byte[2_000_000]);
        }

        Assert.That(hosts[1].Measure().Bytes, Is.LessThan((4 * (2 << 20)) + (stalled.Count * (256 << 10))));
        Assert.That(await MeasureMegabytesAsync(), Is.InRange(110, 200));

        stalled.ForEach(static response => response.Dispose());
        await cluster.DelayAsync(Seconds(1));
        Assert.That(await MeasureMegabytesAsync(), Is.GreaterThan(400));

        async Task<double> MeasureMegabytesAsync() => 20 / (await cluster.MeasureAsync(async () =>
        {
            using HttpResponseMessage response = await hosts[1].OpenAsync("/jobs/1/download?blocks=400");
            await response.Content.CopyToAsync(Stream.Null);
        })).TotalSeconds;
    });

    /// <remarks>In 0.1.3024, nine of ten calls took up to 10.2 ms.</remarks>
    [Test]
    public Task Call_should_wait_little_behind_a_download_on_100_megabits() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster);
        hosts[0].UploadLimit = 12_500_000;
        hosts[1].Node.Handle(s_echo, static (number, _, _) => ValueTask.FromResult(number));
        Member entry = hosts[0].Node.All.View.Find(hosts[1].Node.Id)!;
        HttpResponseMessage response = await hosts[1].OpenAsync("/jobs/1/download?blocks=100000");
        Task download = response.Content.CopyToAsync(Stream.Null);
        List<TimeSpan> calls = [];

        while (calls.Count < 100)
        {
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(cluster.Random.Next(1, 8)));
            calls.Add(await cluster.MeasureAsync(async () => await hosts[0].Node.CallAsync(entry, s_echo, 1)));
        }

        Assert.That(download.IsCompleted, Is.False);
        Assert.That(calls.Order().ElementAt(90).TotalMilliseconds, Is.LessThan(11));
    });

    [Test]
    public void Link_that_breaks_should_acknowledge_its_last_large_frames()
    {
        using BlockingCollection<byte[]> sent = [];
        Member peer = new(new NodeId(1, 1), "peer", new NodeAddress("peer", 1), MemberStatus.Alive, 0, []);
        HopLink link = new(peer, SendAsync, static _ => { }, TimeProvider.System);
        link.OnFrame(FrameKind.Data, 1, new byte[HopLink.LargeFrameBytes]);

        link.Break();

        Assert.That(sent.TryTake(out byte[]? message, TimeSpan.FromSeconds(30)));
        Assert.That((FrameKind)message![0], Is.EqualTo(FrameKind.Received));

        ValueTask<bool> SendAsync(Member member, ReadOnlyMemory<byte> bytes) => new(sent.TryAdd(bytes.ToArray()));
    }

    private static async Task<TestHost[]> StartAsync(TestCluster cluster)
    {
        cluster.Latency = s_latency;
        TestHost[] hosts = await cluster.StartFarmAsync(2);
        await hosts[0].HoldAsync("jobs/1");
        return hosts;
    }
}
