using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using NodeGroups.Caching;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The distributed cache beside an instance that still answers, but late.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class SickCacheTests
{
    [Test]
    public Task Link_that_counts_as_cut_should_be_logged_but_not_a_frozen_instance([Values] bool isFrozen) =>
        TestCluster.RunAsync(1, isFrozen, static async (cluster, freezes) =>
        {
            (TestHost a, TestHost b) = (await StartAsync(cluster), await StartAsync(cluster));
            if (freezes)
            {
                cluster.Pause(b, Seconds(60));
            }
            else
            {
                cluster.Latency = Seconds(1.2);
            }

            await cluster.DelayAsync(Seconds(30));

            Assert.That(
                cluster.FindEvents(EventIds.CacheLateAnswer),
                Has.Exactly(freezes ? 0 : 1).Match($"{a.Name} warning: .*{b.Address}"));
        });

    [TestCase(125_000, 150_000)]
    [TestCase(20_000, 20_000)]
    public Task Instance_that_writes_more_than_its_link_carries_should_lose_no_update(int upload, int bytes) =>
        TestCluster.RunAsync(1, (upload, bytes), static async (cluster, sizes) =>
        {
            (TestHost healthy, _, _) = await StartThreeAsync(cluster);
            TestHost thin = await StartAsync(cluster);
            thin.UploadLimit = sizes.Item1;
            Task counting = CountAsync();
            while (!counting.IsCompleted)
            {
                await Cache(thin).SetAsync("page", new byte[sizes.Item2]);
                await cluster.DelayAsync(Seconds(1));
            }

            await counting;

            async Task CountAsync()
            {
                await Cache(healthy).SetAsync(Key, [0]);
                for (byte count = 0; count < 30; count++)
                {
                    IDistributedCache cache = Cache(count % 2 == 0 ? thin : healthy);
                    Assert.That(await cache.GetAsync(Key), Is.EqualTo([count]));
                    await cache.SetAsync(Key, [(byte)(count + 1)]);
                }
            }
        });

    [Test]
    [Sweep(HasDistinctCases = true)]
    public Task Starved_instance_should_read_nothing_old([Values(3, 0.3, 1.5, 10)] double delay, [Values(2, 3)] int count) =>
        TestCluster.RunAsync(1, (double[])[delay, count], static async (cluster, arguments) =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, (int)arguments[1]);
            hosts[^1].Starve(Seconds(arguments[0]));

            for (int i = 1; i <= 12; i++)
            {
                await Cache(hosts[0]).SetStringAsync(Key, $"{i}");
                Assert.That(await ReadOrTimeOutAsync(hosts[^1]), Is.EqualTo($"{i}").Or.EqualTo(nameof(TimeoutException)));
                await cluster.DelayAsync(Seconds(1));
            }

            hosts[^1].Starve(TimeSpan.Zero);
            await cluster.DelayAsync(Seconds(arguments[0] + 5));
            await ExpectAsync(cluster, "12");
        });

    /// <summary>The delay ends abruptly, or becomes so mild that it explains only a part of the silence.</summary>
    [Test]
    [Sweep(HasDistinctCases = true)]
    public Task Deeply_starved_instance_should_never_serve_alone([Values(3, 2)] int count) =>
        TestCluster.RunAsync(1, (double[])[45, count], static async (cluster, arguments) =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, (int)arguments[1]);
            TestHost starved = hosts[^1];
            starved.Starve(Seconds(arguments[0]));
            List<Task> calls = [];
            for (int second = 1; second <= 150; second++)
            {
                if (second == 100)
                {
                    starved.Starve(Seconds(1));
                }

                await Cache(hosts[0]).SetStringAsync(Key, $"{second}");
                calls.AddRange([ReadAsync(second), WriteAsync($"key-{second}")]);
                await cluster.DelayAsync(Seconds(1));
            }

            starved.Starve(TimeSpan.Zero);
            await Task.WhenAll(calls);
            await cluster.DelayAsync(Seconds(20));
            await ExpectAsync(cluster, "150");

            async Task ReadAsync(int written)
            {
                string? read = await ReadOrTimeOutAsync(starved);
                Assert.That(read == nameof(TimeoutException) || (int.TryParse(read, out int got) && got >= written), read);
            }

            async Task WriteAsync(string key)
            {
                Task write = Cache(starved).SetStringAsync(key, "own");
                await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                Assert.That(write.IsFaulted || await Cache(hosts[0]).GetStringAsync(key) is not null, key);
            }
        });

    [TestCase(0.5, 2)]
    [TestCase(4, 2)]
    [TestCase(0.5, 3)]
    [TestCase(1, 3)]
    public Task Lagging_survivor_should_serve_soon_after_its_peer_has_left_the_view(double delay, int count) =>
        TestCluster.RunAsync(1, (double[])[delay, count], static async (cluster, arguments) =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, (int)arguments[1]);
            (TestHost survivor, NodeId failed) = (hosts[^1], hosts[0].Node.Id);
            await Cache(hosts[0]).SetStringAsync(Key, "session");
            survivor.Starve(Seconds(arguments[0]));
            await cluster.DelayAsync(Seconds(10));

            cluster.Crash(hosts[0]);
            await cluster.UntilAsync(() => !survivor.Node.All.View.Contains(failed), within: Seconds(600));
            await cluster.DelayAsync(Seconds(0.5));

            // With a third instance, each call of a slow instance also needs that instance's answer.
            TimeSpan limit = Seconds(1.5 + ((hosts.Length - 2) * 2 * arguments[0]));
            Task<string?> read = ReadUntilAnsweredAsync();
            Assert.That(await read.WaitAsync(limit, cluster.Clock), Is.EqualTo("session"));
            if (hosts.Length == 2)
            {
                await Cache(survivor).SetStringAsync("other", "value").WaitAsync(Seconds(0.01), cluster.Clock);
            }

            async Task<string?> ReadUntilAnsweredAsync()
            {
                string? answer = await ReadOrTimeOutAsync(survivor);
                return answer == nameof(TimeoutException) ? await ReadOrTimeOutAsync(survivor) : answer;
            }
        });

    [TestCase(3)]
    [TestCase(8)]
    public Task Write_of_a_starved_instance_should_return_only_when_the_others_have_it(int delay) =>
        TestCluster.RunAsync(1, delay, static async (cluster, delay) =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, 2);
            await Cache(hosts[1]).SetStringAsync(Key, "old");

            // The other's lease ends while its pull waits, and it serves without one.
            hosts[1].Starve(Seconds(delay));
            await cluster.DelayAsync(Seconds(1));
            Task write = Cache(hosts[1]).SetStringAsync(Key, "new");
            await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            string? read = await Cache(hosts[0]).GetStringAsync(Key);
            Assert.That(read == "new" || write.Exception?.InnerException is TimeoutException, Is.True);
        });

    [TestCase(0.1)]
    [TestCase(0.6)]
    public Task Slow_instance_should_pay_for_itself_until_it_is_well(double lag) =>
        TestCluster.RunAsync(1, lag, static async (cluster, lag) =>
        {
            (TestHost a, _, TestHost c) = await StartThreeAsync(cluster);
            c.Lag = Seconds(lag);
            await cluster.DelayAsync(Seconds(15));

            for (int i = 0; i < 5; i++)
            {
                await Cache(a).SetStringAsync(Key, $"{i}").WaitAsync(Seconds(0.01), cluster.Clock);
                Assert.That(await Cache(c).GetStringAsync(Key), Is.EqualTo($"{i}"));
                await Cache(c).SetStringAsync(Key, $"slow {i}");
                Assert.That(await Cache(a).GetStringAsync(Key).WaitAsync(Seconds(0.01), cluster.Clock), Is.EqualTo($"slow {i}"));
            }

            Assert.That(await CheckHealthAsync(c), Is.EqualTo(HealthStatus.Degraded));
            Assert.That(await CheckHealthAsync(a), Is.EqualTo(HealthStatus.Healthy));
            c.Lag = TimeSpan.Zero;
            await cluster.DelayAsync(Seconds(25));
            Assert.That(await CheckHealthAsync(c), Is.EqualTo(HealthStatus.Healthy));
            Assert.That(cluster.Transcript, Has.One.Contains("web2 info: Other instances consider this instance slow"));
            Assert.That(cluster.Transcript, Has.One.Contains("web2 info: The distributed cache is keeping up"));
        });

    [Test]
    public Task Instance_behind_a_thin_link_should_hold_up_no_other([Values(1000, 1200)] int upload) => TestCluster.RunAsync(1, upload, static async (cluster, limit) =>
    {
        TestHost[] hosts = await StartManyAsync(cluster, 4);
        await cluster.DelayAsync(Seconds(5));
        hosts[3].UploadLimit = limit;

        // An idle cache would not fill the link.
        for (TimeSpan end = cluster.Elapsed + Seconds(20); cluster.Elapsed < end;)
        {
            await Task.WhenAll(Cache(hosts[0]).SetStringAsync(Key, "early"), cluster.DelayAsync(Seconds(0.25)));
        }

        for (int i = 0; i < 60; i++)
        {
            await Cache(hosts[i % 3]).SetStringAsync(Key, $"{i}").WaitAsync(Seconds(0.01), cluster.Clock);
            await cluster.DelayAsync(Seconds(0.5));
        }

        await ExpectAsync(cluster, "59");
    });

    [Test]
    public Task Slow_instance_should_keep_the_lease_of_one_that_it_finds_slow() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost starved, _, TestHost thin) = await StartThreeAsync(cluster);
        cluster.Pause(thin, Seconds(20));
        await cluster.DelayAsync(Seconds(15));
        starved.Starve(Seconds(0.05));
        await cluster.DelayAsync(Seconds(9));
        thin.UploadLimit = 1000;

        for (int i = 0; i < 20; i++)
        {
            await cluster.DelayAsync(Seconds(0.25));
            await Cache(starved).GetAsync(Key).WaitAsync(Seconds(0.25), cluster.Clock);
        }
    });

    [Test]
    public Task Instance_without_a_lease_should_not_pull_without_a_pause() => TestCluster.RunAsync(1, static async cluster =>
    {
        (_, _, TestHost c) = await StartThreeAsync(cluster);
        long usual = await CountBytesAsync();
        c.Lag = Seconds(0.1);
        await cluster.DelayAsync(Seconds(15));

        c.Lag = TimeSpan.Zero;

        Assert.That(await CountBytesAsync(), Is.LessThan(2 * usual));
        Assert.That(c.Get<CacheStarter>().Diagnostics.IsLeftBehind, Is.True);

        async Task<long> CountBytesAsync()
        {
            long before = c.BytesSent;
            await cluster.DelayAsync(Seconds(5));
            return c.BytesSent - before;
        }
    });

    [TestCase(2)]
    [TestCase(3)]
    public Task Write_should_wait_for_a_slow_instance_if_no_other_can_confirm_it(int count) =>
        TestCluster.RunAsync(1, count, static async (cluster, count) =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, count);
            hosts[^1].Lag = Seconds(0.3);
            await cluster.DelayAsync(Seconds(15));
            Array.ForEach(hosts[1..^1], cluster.Kill);
            await cluster.DelayAsync(Seconds(0.01));

            await Cache(hosts[0]).SetStringAsync(Key, "last");
            cluster.Crash(hosts[0]);
            hosts[^1].Lag = TimeSpan.Zero;

            await cluster.DelayAsync(Seconds(20));
            await ExpectAsync(cluster, "last");
        });

    [Test]
    public Task Slow_instance_should_not_wait_for_one_that_has_stopped() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartManyAsync(cluster, 5);
        await Cache(hosts[0]).SetStringAsync(Key, "session");
        hosts[^1].Lag = Seconds(0.05);
        await cluster.DelayAsync(Seconds(15));

        foreach (TestHost host in hosts[..2])
        {
            await cluster.StopAsync(host);
            await cluster.DelayAsync(Seconds(0.3));
            Assert.That(await Cache(hosts[^1]).GetStringAsync(Key).WaitAsync(Seconds(0.5), cluster.Clock), Is.EqualTo("session"));
        }
    });

    [Test]
    public Task Instance_that_is_always_late_should_serve_again_after_its_peer_has_died() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, 2);
            await Cache(hosts[0]).SetStringAsync(Key, "session");
            hosts[1].Starve(Seconds(0.3));
            await cluster.DelayAsync(Seconds(10));

            cluster.Crash(hosts[0]);
            await cluster.DelayAsync(Seconds(6));

            await Cache(hosts[1]).SetStringAsync("other", "value").WaitAsync(Seconds(0.01), cluster.Clock);
            await ExpectAsync(cluster, "session");
        });

    private static async Task<TestHost[]> StartManyAsync(TestCluster cluster, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await StartAsync(cluster);
        }

        return [.. cluster.Hosts];
    }

    private static async Task<HealthStatus> CheckHealthAsync(TestHost host) =>
        (await host.Get<HealthCheckService>().CheckHealthAsync()).Status;

    private static async Task<string?> ReadOrTimeOutAsync(TestHost host)
    {
        try
        {
            return await Cache(host).GetStringAsync(Key);
        }
        catch (TimeoutException)
        {
            return nameof(TimeoutException);
        }
    }
}
