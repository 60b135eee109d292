using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using NodeGroups.Caching;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Courses of events in which a simpler distributed cache would lose a write, revive an entry, or hang.</summary>
[Category("Slow")]
[Parallelizable(ParallelScope.Children)]
internal sealed class CacheHistoryTests
{
    private static readonly DistributedCacheEntryOptions s_session = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    [TestCase(30)]
    [TestCase(4000)]
    public Task Instance_that_wakes_should_not_serve_an_entry_whose_replacement_has_expired(int frozen) =>
        TestCluster.RunAsync(1, frozen, static async (cluster, seconds) =>
        {
            (TestHost a, _, TestHost c) = await StartThreeAsync(cluster);
            await Cache(c).SetStringAsync("kept", "own");
            await Cache(a).SetStringAsync(Key, "old");

            cluster.Pause(c, Seconds(seconds));
            await Cache(a).SetStringAsync(Key, "new", new DistributedCacheEntryOptions().SetAbsoluteExpiration(Seconds(10)));
            await cluster.DelayAsync(Seconds(seconds - 3));

            await ExpectAsync(cluster, null);
            await ExpectAsync(cluster, "own", "kept");
        });

    [Test]
    public Task Removal_should_beat_the_renewals_on_the_other_side_of_a_long_cut() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b, TestHost c) = await StartThreeAsync(cluster);
        await Cache(a).SetStringAsync(Key, "session", s_session);

        cluster.Cut([a], [b, c]);
        await Cache(a).RemoveAsync(Key);
        for (int minute = 0; minute < 30; minute++)
        {
            await cluster.DelayAsync(Seconds(60));
            Assert.That(await Cache(b).GetStringAsync(Key), Is.EqualTo("session"));
        }

        cluster.Heal();
        await cluster.DelayAsync(Seconds(30));
        await ExpectAsync(cluster, null);
    });

    [Test]
    public Task Write_of_a_dead_instance_should_reach_one_that_was_frozen_and_one_that_joins() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, _, TestHost c) = await StartThreeAsync(cluster);
            cluster.Pause(c, Seconds(2.4));
            Task joining = StartAsync(cluster);

            await Cache(a).SetStringAsync(Key, "last");
            cluster.Crash(a);

            await ExpectAsync(cluster, "last");
            await joining;
            await ExpectAsync(cluster, "last");
        });

    [Test]
    public Task New_instances_that_meet_each_other_first_should_not_start_empty() => TestCluster.RunManyAsync(Enumerable.Range(1, 20), static async cluster =>
    {
        TestHost old = await StartAsync(cluster);
        await Cache(old).SetStringAsync(Key, "session");
        cluster.Pause(old, Seconds(0.9));

        await Task.WhenAll(StartAsync(cluster), StartAsync(cluster));

        await ExpectAsync(cluster, "session");
    });

    [Test]
    public Task Busy_handlers_and_a_broken_link_should_hold_up_nobody_for_long() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b, _) = await StartThreeAsync(cluster);
        RpcMethod<int, int> block = RpcMethod.Create<int, int>("block");
        a.Node.Handle(block, static (_, _, _) => new ValueTask<int>(new TaskCompletionSource<int>().Task));
        _ = Task.WhenAll(Enumerable.Range(0, 300).Select(i => b.Node.CallAsync(a.Address, block, i).AsTask()));
        await cluster.DelayAsync(Seconds(1));
        await Cache(a).SetStringAsync(Key, "busy").WaitAsync(Seconds(0.1), cluster.Clock);

        cluster.Cut(a, b);
        await Cache(a).SetStringAsync(Key, "cut").WaitAsync(Seconds(3), cluster.Clock);
        cluster.Pause(b, Seconds(2));
        await cluster.DelayAsync(Seconds(2));

        await ExpectAsync(cluster, "cut");
    });

    [TestCase(5)]
    [TestCase(60)]
    public Task Instance_that_stops_should_wait_for_a_frozen_one_or_warn(int frozen) =>
        TestCluster.RunAsync(1, frozen, static async (cluster, seconds) =>
        {
            (TestHost a, TestHost b) = (await StartAsync(cluster), await StartAsync(cluster));
            await Cache(a).SetStringAsync(Key, "both");
            cluster.Pause(b, Seconds(seconds));
            await Cache(a).SetStringAsync(Key, "alone");

            await cluster.StopAsync(a);

            Assert.That(cluster.FindEvents(EventIds.CacheNotHandedOver), Has.Length.EqualTo(seconds == 5 ? 0 : 1));
            await cluster.DelayAsync(Seconds(seconds));
            await ExpectAsync(cluster, seconds == 5 ? "alone" : "both");
        });

    [Test]
    public Task Write_that_is_replaced_before_it_is_pulled_should_return_and_leave_nothing_older() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, TestHost b, TestHost c) = await StartThreeAsync(cluster);
            await Cache(a).SetStringAsync(Key, "old");
            cluster.Cut([b], [a, c]);
            await cluster.DelayAsync(Seconds(0.9));
            Task replaced = Cache(a).SetStringAsync(Key, "replaced");
            await cluster.DelayAsync(Seconds(0.01));
            _ = Cache(c).SetStringAsync(Key, "new");
            await cluster.DelayAsync(Seconds(0.01));

            cluster.Heal(a, b);

            await replaced.WaitAsync(Seconds(1), cluster.Clock);
            await ExpectAsync(cluster, "new");
        });

    [Test]
    public Task Renewals_at_once_and_at_the_last_moment_should_keep_an_entry() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b, TestHost c) = await StartThreeAsync(cluster);
        await Cache(a).SetStringAsync(Key, "session", new DistributedCacheEntryOptions().SetSlidingExpiration(Seconds(80)));

        // This one has already replaced the entry by a mark when the renewals arrive.
        c.ClockOffset = Seconds(40);
        await cluster.DelayAsync(Seconds(89.99));
        await Task.WhenAll(Cache(a).RefreshAsync(Key), Cache(b).RefreshAsync(Key));

        await cluster.DelayAsync(Seconds(10));
        await ExpectAsync(cluster, "session");
    });

    [Test]
    public Task Full_cache_should_evict_the_oldest_but_no_tag_and_revive_nothing() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, _, TestHost c) = await StartThreeAsync(cluster);
        await Cache(a).SetStringAsync("__MSFT_HCT__prices", "invalid");
        await Cache(a).SetStringAsync(Key, "ticket");
        cluster.Pause(c, Seconds(5));
        await Cache(a).RemoveAsync(Key);

        // The mark is evicted, and the instance that wakes gets too little to evict anything by itself.
        for (int i = 0; i < 3; i++)
        {
            await Cache(a).SetAsync($"large{i}", new byte[3 << 20]);
        }

        await cluster.DelayAsync(Seconds(3));
        await ExpectAsync(cluster, null);
        await ExpectAsync(cluster, null, "large0");
        await ExpectAsync(cluster, "invalid", "__MSFT_HCT__prices");
        Assert.That(await Cache(c).GetAsync("large2"), Has.Length.EqualTo(3 << 20));
        Assert.That(cluster.Transcript, Has.One.Contains("web0 warning: The distributed cache is full"));
        Assert.That((await a.Get<HealthCheckService>().CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Healthy));
    });

    [Test]
    public Task Entry_should_travel_about_once_to_each_instance_also_to_a_new_one() => TestCluster.RunAsync(1, static async cluster =>
    {
        const int Entries = 600;
        const int Bytes = 10_000;
        await StartThreeAsync(cluster);
        await StartThreeAsync(cluster);
        await cluster.StartAsync("without-cache");

        await Task.WhenAll(cluster.Hosts.Take(6).Select(async host =>
        {
            for (int i = 0; i < Entries / 6; i++)
            {
                await Cache(host).SetAsync($"{host}-{i}", new byte[Bytes]);
            }
        }));
        double copies = await CountCopiesAsync();
        await cluster.RestartAsync(cluster.Hosts[0]);

        Assert.That(cluster.Hosts[0].Get<CacheStarter>().Statistics.Entries, Is.EqualTo(Entries));
        Assert.That(copies, Is.InRange(5, 5.5));
        Assert.That(await CountCopiesAsync() - copies, Is.InRange(1, 1.3));

        async Task<double> CountCopiesAsync()
        {
            await cluster.DelayAsync(Seconds(3));
            return (double)cluster.Hosts.Sum(static host => host.BytesSent) / Entries / Bytes;
        }
    });

    [Test]
    public Task Burst_should_delay_its_writer_and_no_reader() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b, _) = await StartThreeAsync(cluster);
        await Cache(a).SetStringAsync(Key, "ticket");
        a.UploadLimit = 1_000_000;
        using (cluster.Always(() => b.Get<CacheStarter>().Statistics.IsServing))
        {
            _ = Cache(a).SetAsync("large", new byte[4 << 20]);
            await Cache(a).RemoveAsync(Key);
        }

        cluster.Kill(a);

        await ExpectAsync(cluster, null);
    });

    [Test]
    public Task Instance_that_freezes_within_a_large_value_should_hold_up_no_reader() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b, _) = await StartThreeAsync(cluster);
        await Cache(a).SetStringAsync(Key, "ticket");
        cluster.Always(() => b.Get<CacheStarter>().Statistics.IsServing);
        _ = Cache(a).SetAsync("large", new byte[4 << 20]);
        await cluster.DelayAsync(Seconds(0.005));

        cluster.Pause(a, Seconds(10));

        await cluster.DelayAsync(Seconds(5));
        Assert.That(await Cache(b).GetAsync("large"), Is.Null);
    });

    [Test]
    public Task One_slow_instance_should_be_left_behind_and_wait_itself() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, _, TestHost c) = await StartThreeAsync(cluster);
        await Cache(a).SetStringAsync(Key, "ticket");
        c.Lag = Seconds(0.3);

        _ = Cache(a).SetAsync("large", new byte[4 << 20]);
        await Cache(a).RemoveAsync(Key).WaitAsync(Seconds(3), cluster.Clock);

        await ExpectAsync(cluster, null);
    });

    [Test]
    public Task Instance_that_wakes_and_hears_nobody_should_not_serve_at_once() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b) = (await StartAsync(cluster), await StartAsync(cluster));
        await Cache(a).SetStringAsync(Key, "old");
        cluster.Pause(b, Seconds(4));
        await Cache(a).SetStringAsync(Key, "new");

        cluster.Pause(a, Seconds(8));
        await cluster.DelayAsync(Seconds(6));

        Assert.That(await Cache(b).GetStringAsync(Key), Is.EqualTo("new"));
    });

    [Test]
    [Category("Slow")]
    public Task Thousand_restarts_should_lose_nothing_and_leave_nothing() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost a, TestHost b) = (await StartAsync(cluster), await StartAsync(cluster));
        for (int i = 0; i < 1000; i++)
        {
            await Cache(b).SetStringAsync($"{i}", "session", s_session);
            await cluster.RestartAsync(b);
        }

        Assert.That(b.Get<CacheStarter>().Statistics.Entries, Is.EqualTo(1000));
        await cluster.DelayAsync(TimeSpan.FromMinutes(61));
        Assert.That(a.Get<CacheStarter>().Statistics, Is.EqualTo(new CacheStatistics(0, 0, 0, 0, IsServing: true)));
    });
}
