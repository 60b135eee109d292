using System.Diagnostics.Metrics;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Protocol;
using NodeGroups.RateLimiting;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Three instances share a limit of 10 a minute for each of some keys.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class RateLimitTests
{
    private const int Limit = 10;

    /// <summary>Each instance owns some.</summary>
    private static readonly string[] s_keys = ["", new('k', 100_000), .. Enumerable.Range(0, 18).Select(static i => $"api:{i}")];

    [Test]
    public Task Burst_should_get_the_limit_in_each_window_although_clocks_differ() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartThreeAsync(cluster);
        await cluster.StartAsync("without-limits");
        (hosts[0].ClockOffset, hosts[1].ClockOffset) = (TimeSpan.FromHours(1), TimeSpan.FromHours(-1));

        Assert.That(await CountAdmittedAsync(hosts, each: 20), Is.All.EqualTo(Limit));
        await cluster.DelayAsync(Seconds(45));
        RateLimitLease[] refusals = await Task.WhenAll(hosts.Select(static host => AcquireAsync(host, s_keys[0])));
        await cluster.DelayAsync(Seconds(16));

        Assert.That(refusals.Select(static lease => lease.TryGetMetadata(MetadataName.RetryAfter, out TimeSpan time) ? time.TotalSeconds : 0),
            Is.All.EqualTo(15).Within(0.1));
        Assert.That(await CountAdmittedAsync(hosts, each: 20), Is.All.EqualTo(Limit));
    });

    [Test]
    public Task Client_below_its_limit_should_not_be_charged_for_the_window_before() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartThreeAsync(cluster);
        cluster.Latency = Seconds(0.01);
        RateLimiter[] limiters =
            [.. hosts.Select(static host => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(host.Services, "busy", 250, Seconds(1)).Factory("busy"))];

        List<Task<RateLimitLease>> requests = [];
        for (int i = 0; i < 1000; i++)
        {
            requests.Add(limiters[i % 3].AcquireAsync().AsTask());
            await cluster.DelayAsync(Seconds(0.005));
        }

        Assert.That((await Task.WhenAll(requests)).Count(static lease => !lease.IsAcquired), Is.Zero);
    });

    [Test]
    public Task Pause_should_not_charge_a_client_in_its_next_window([Values] bool isOwnerAskedAfterwards) =>
        TestCluster.RunAsync(1, isOwnerAskedAfterwards, static async (cluster, isOwnerAskedAfterwards) =>
        {
            TestHost[] hosts = await StartThreeAsync(cluster);
            await CountAdmittedAsync(hosts[..1], each: 4);
            await cluster.DelayAsync(Seconds(40));
            cluster.Pause(hosts[2], Seconds(0.5));
            await CountAdmittedAsync(hosts[1..2], each: 4);
            await cluster.DelayAsync(Seconds(1));
            await CountAdmittedAsync(hosts[1..2], each: isOwnerAskedAfterwards ? 1 : 0);

            await cluster.DelayAsync(Seconds(20));

            Assert.That(await CountAdmittedAsync(hosts, each: 3), Is.All.EqualTo(9));
        });

    [Test]
    public Task Requests_that_waited_in_a_starved_owner_should_not_be_charged_in_a_later_window() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartThreeAsync(cluster);
            await CountAdmittedAsync(hosts, each: 1);
            hosts[2].Starve(Seconds(3));
            await CountAdmittedAsync(hosts[..1], each: 9, windowSeconds: 2);

            await cluster.DelayAsync(Seconds(3));

            Assert.That(await CountAdmittedAsync(hosts[2..], each: 9, windowSeconds: 2), Is.All.EqualTo(9));
        });

    [Test]
    public Task Count_that_waited_in_a_lagging_owner_should_not_be_charged_in_a_later_window([Values] bool isRequest) =>
        TestCluster.RunAsync(1, isRequest, static async (cluster, isRequest) =>
        {
            TestHost[] hosts = await StartWithAsync(cluster, 2, static host => host.AddNodeGroupsRateLimiting());
            Peer owner = hosts[0].Node.All.View.Find(hosts[1].Node.Id)!.ToPeer();
            NodeContext caller = ((INodeInternals)hosts[0].Node).Context;
            PermitCount[] counts = [.. s_keys.Select(static key => PermitKey.Of(key, Seconds(2)))
                .Where(key => OwnerHash.FindOwner(key.High, hosts[0].Node.All.View.AsSpan())!.Id == owner.Id)
                .Select(static key => new PermitCount(key, Used: 9, key.Window))];
            hosts[1].Lag = Seconds(2.5);
            await cluster.DelayAsync(Seconds(20));

            CallOptions options = new() { Timeout = Seconds(10) };
            if (isRequest)
            {
                await Task.WhenAll(counts.Select(count => caller
                    .CallAsync(owner, PermitMethods.Take, new PermitRequest(count, 1, Limit), options, default)
                    .AsTask()));
            }
            else
            {
                await caller.CallAsync(owner, PermitMethods.Merge, counts, options, default);
            }

            Assert.That(await CountAdmittedAsync(hosts[1..], each: 8, windowSeconds: 2), Is.All.EqualTo(8));
        });

    [TestCase(3, 2)]
    [TestCase(3, 60)]
    public Task Owner_should_count_at_once_after_a_pause(int pause, int window) =>
        TestCluster.RunAsync(1, new[] { pause, window }, static async (cluster, seconds) =>
        {
            TestHost[] hosts = await StartThreeAsync(cluster);
            await CountAdmittedAsync(hosts, each: 1, windowSeconds: 1);
            cluster.Pause(hosts[2], Seconds(seconds[0]));
            await cluster.DelayAsync(Seconds(seconds[0] + 0.1));

            Assert.That(await CountAdmittedAsync(hosts, each: 20, windowSeconds: seconds[1]), Is.All.EqualTo(Limit));
        });

    [Test]
    public Task Owner_should_count_again_after_its_starvation() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartThreeAsync(cluster);
        hosts[2].Starve(Seconds(3));
        await cluster.DelayAsync(Seconds(4));
        hosts[2].Starve(TimeSpan.Zero);

        await cluster.DelayAsync(Seconds(5));

        Assert.That(await CountAdmittedAsync(hosts, each: 20, windowSeconds: 2), Is.All.EqualTo(Limit));
    });

    [Test]
    public Task Instances_that_start_together_should_share_their_first_counts() =>
        TestCluster.RunManyAsync(Enumerable.Range(1, 20), static async cluster =>
        {
            TestHost[] hosts =
                await Task.WhenAll(Enumerable.Range(0, 7).Select(i => cluster.StartAsync($"web{i}")));
            using Meter meter = new("test");

            PermitReply[][] replies = await Task.WhenAll(hosts.Select(async host =>
            {
                await cluster.DelayAsync(Seconds(0.005 * cluster.Random.NextDouble()));
                PermitCounter counter = await PermitCounter.StartAsync(host.Node, meter, NullLogger.Instance);
                return await Task.WhenAll(s_keys.Select(key =>
                    counter.TakeAsync(PermitKey.Of(key, Seconds(60)), permits: 1, limit: 6, default).AsTask()));
            }));

            Assert.That(s_keys.Select((_, key) => replies.Count(ofHost => ofHost[key].IsGranted)), Is.All.EqualTo(6));
        });

    [Test]
    public Task Slow_hand_over_should_not_extend_a_window() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartThreeAsync(cluster);
        await CountAdmittedAsync(hosts[..1], each: 9);
        Task nextWindow = cluster.DelayAsync(Seconds(60.1));
        TimeSpan usual = cluster.Latency;

        cluster.Latency = Seconds(0.3);
        await cluster.StopAsync(hosts[0]);
        cluster.Latency = usual;
        await nextWindow;

        Assert.That(await CountAdmittedAsync(hosts[1..], each: 4), Is.All.EqualTo(8));
    });

    [Test]
    public Task Request_that_crosses_the_departure_of_its_owner_should_go_to_the_successor([Range(20, 100, 20)] int milliseconds) =>
        TestCluster.RunAsync(1, milliseconds, static async (cluster, milliseconds) =>
        {
            TestHost[] hosts = await StartThreeAsync(cluster);
            await CountAdmittedAsync(hosts[2..], each: Limit);
            cluster.Latency = Seconds(0.02);

            Task stop = cluster.StopAsync(hosts[2]);
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(milliseconds + 10));

            Assert.That(await CountAdmittedAsync(hosts[..2], each: 1), Is.All.Zero);
            await stop;
        });

    [Test]
    public Task Counts_should_outlast_a_rolling_restart([Values] bool isOnlyOneAsked) =>
        TestCluster.RunAsync(1, isOnlyOneAsked, static async (cluster, isOnlyOneAsked) =>
        {
            TestHost[] hosts = await StartThreeAsync(cluster);
            await (isOnlyOneAsked ? CountAdmittedAsync(hosts[..1], each: 6) : CountAdmittedAsync(hosts, each: 2));

            foreach (TestHost old in hosts)
            {
                await cluster.StopAsync(old);
                await cluster.RestartAsync(old);
            }

            Assert.That(await CountAdmittedAsync(hosts, each: 20), Is.All.EqualTo(Limit - 6));
        });

    [Test]
    public Task Counts_should_outlast_instances_that_stop_together() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartWithAsync(cluster, 6, static services => services.AddNodeGroupsRateLimiting());
        await CountAdmittedAsync(hosts[..3], each: 2);

        await Task.WhenAll(hosts[..5].Select(host => cluster.StopAsync(host)));

        Assert.That(await CountAdmittedAsync(hosts[5..], each: 20), Is.All.EqualTo(Limit - 6));
    });

    [Test]
    public Task Failed_owner_should_fail_no_request_and_delay_none_for_long([Values] bool isFrozen) =>
        TestCluster.RunAsync(1, isFrozen, static async (cluster, isFrozen) =>
        {
            TestHost[] hosts = await StartThreeAsync(cluster);
            await CountAdmittedAsync(hosts[..1], each: 6);
            Action<TestHost> fail = isFrozen ? cluster.Crash : cluster.Kill;
            fail(hosts[2]);
            TimeSpan start = cluster.Elapsed;

            Assert.That(await CountAdmittedAsync(hosts[..1], each: 20), Is.All.EqualTo(Limit - 6));
            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(0.26)));
        });

    /// <summary>If the key moves twice, a former owner forwards a request to another former owner. An owner that leaves
    /// forwards it to its successor, which must not send it back.</summary>
    [Test]
    public Task Forwarded_request_should_reach_the_owner_unless_that_has_sent_it([Values] bool isFromOwner) =>
        TestCluster.RunAsync(1, isFromOwner, static async (cluster, isFromOwner) =>
        {
            PermitKey key = PermitKey.Of("moved", Seconds(60));
            TestHost[] hosts = await StartThreeAsync(cluster);
            Member[] members = [.. hosts[0].Node.All.View.Members.OrderBy(Weigh)];
            (Member first, Member second, Member owner) = (members[0], members[1], members[2]);

            await TakeAsync(isFromOwner ? owner : first, second, permits: 1, isForwarded: true);
            PermitReply atOwner = await TakeAsync(first, owner, permits: 0, isForwarded: false);

            Assert.That(atOwner.Count.Used, Is.EqualTo(isFromOwner ? 0 : 1));

            ulong Weigh(Member member) => OwnerHash.Weigh(key.High, member.Address);

            async Task<PermitReply> TakeAsync(Member from, Member to, int permits, bool isForwarded)
            {
                NodeContext caller = ((INodeInternals)hosts.Single(host => host.Node.Id == from.Id).Node).Context;
                PermitRequest request = new(new PermitCount(key, Used: 0, key.Window), permits, Limit, isForwarded);
                return await caller.CallAsync(to.ToPeer(), PermitMethods.Take, request, new CallOptions(), default);
            }
        });

    private static Task<TestHost[]> StartThreeAsync(TestCluster cluster) =>
        StartWithAsync(cluster, 3, static services => services.AddNodeGroupsRateLimiting());

    private static async Task<RateLimitLease> AcquireAsync(TestHost host, string key, int windowSeconds = 60)
    {
        await using RateLimiter limiter = NodeGroupsRateLimitPartition
            .GetFixedWindowLimiter(host.Services, key, Limit, Seconds(windowSeconds)).Factory(key);
        return await limiter.AcquireAsync();
    }

    /// <summary>Makes requests for all keys on some instances at once, and returns how many of each key were admitted.</summary>
    private static Task<int[]> CountAdmittedAsync(TestHost[] hosts, int each, int windowSeconds = 60) =>
        Task.WhenAll(s_keys.Select(async key => (await Task.WhenAll(hosts.SelectMany(host =>
                Enumerable.Range(0, each).Select(_ => AcquireAsync(host, key, windowSeconds)))))
            .Count(static lease => lease.IsAcquired)));
}
