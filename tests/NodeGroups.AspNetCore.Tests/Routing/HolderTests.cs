using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Which instance holds a key, through deployments and faults.</summary>
internal sealed class HolderTests
{
    [Test]
    public Task Hold_should_be_exclusive_until_it_is_disposed() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);

        IKeyHold?[] holds = await Task.WhenAll(hosts.Concat(hosts).Select(static host => host.TryHoldAsync("a").AsTask()));

        IKeyHold hold = holds.OfType<IKeyHold>().Single();
        (await hosts[0].HoldAsync("A")).Dispose();
        hold.Dispose();
        hold.Dispose();
        foreach (TestHost host in hosts)
        {
            await cluster.UntilIdleAsync();
            (await host.HoldAsync("a")).Dispose();
        }

        Assert.That(hold.Lost.IsCancellationRequested, Is.False);
    });

    [TestCase(0.5, true)]
    [TestCase(60, false)]
    public Task Request_on_another_instance_should_delay_a_hold_for_up_to_two_seconds(double seconds, bool isTaken) =>
        TestCluster.RunAsync(1, (seconds, isTaken), static async (cluster, request) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            _ = hosts[1].GetAsync($"/jobs/7/name?seconds={request.seconds}");
            await cluster.DelayAsync(Seconds(0.1));
            Task<IKeyHold?> taking = hosts[0].TryHoldAsync("jobs/7").AsTask();

            TimeSpan waited = await cluster.MeasureAsync(() => taking);

            Assert.That((await taking is not null, waited.TotalSeconds),
                Is.EqualTo((request.isTaken, request.isTaken ? 0.4 : 2)).Within(0.1));
        });

    [Test]
    public Task Hold_on_another_instance_should_be_refused_at_once() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        await hosts[1].HoldAsync("jobs/7");
        Task<IKeyHold?> taking = hosts[0].TryHoldAsync("jobs/7").AsTask();

        Assert.That(await cluster.MeasureAsync(() => taking), Is.LessThan(Seconds(0.02)));
        Assert.That(await taking, Is.Null);
    });

    [Test]
    public async Task Hold_before_the_host_should_work_only_if_the_host_starts_next([Values] bool starts)
    {
        FakeTimeProvider clock = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        builder.Services.AddNodeGroupsRouting().AddSingleton(starts ? TimeProvider.System : clock);
        using IHost host = builder.Build();
        Task<IKeyHold?> taking = host.Services.GetRequiredService<IHolders>().TryHoldAsync("migration").AsTask();

        if (starts)
        {
            await host.StartAsync();
            await Assert.ThatAsync(() => taking, Is.Not.Null);
        }
        else
        {
            clock.Advance(Seconds(2));
            await Assert.ThatAsync(
                () => taking, Throws.InvalidOperationException.With.Message.Contains("hosted service"));
        }
    }

    [Test]
    public Task Cancelled_call_should_leave_no_key_behind() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(2);
        using CancellationTokenSource cancel = new();
        Task<IKeyHold?> taking = hosts[0].Get<IHolders>().TryHoldAsync(hosts[1].FindOwnedKey(), cancel.Token).AsTask();

        await cancel.CancelAsync();

        await cluster.DelayAsync(Seconds(1));
        Assert.That(taking.IsCanceled);
        await cluster.UntilIdleAsync();
    });

    [Test]
    [Seeds]
    public Task Key_should_have_one_holder_while_instances_start_and_stop_together() =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 40)), static async cluster =>
        {
            HashSet<int> held = [];
            (int Taken, int Doubled, int Lost) counts = default;
            await cluster.StartAsync("seed");
            cluster.Latency = TimeSpan.FromMilliseconds(cluster.Random.Next(1, 6));
            TestHost[] old = [];
            for (int deployment = 0; deployment < 4; deployment++)
            {
                Task stopping = Task.WhenAll(old.Select(StopSoonAsync));
                old = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => cluster.StartWebAsync(
                    addFirst: services => services.AddHostedService(provider => new Worker(provider, WorkAsync)))));
                await stopping;
                await cluster.DelayAsync(Seconds(1));
            }

            Assert.That(counts.Taken, Is.GreaterThan(100));
            Assert.That((counts.Doubled, counts.Lost), Is.EqualTo((0, 0)));

            async Task StopSoonAsync(TestHost host)
            {
                await cluster.DelayAsync(Seconds(cluster.Random.NextDouble() / 10));
                await cluster.StopAsync(host);
            }

            async Task WorkAsync(IHolders holders)
            {
                int key = cluster.Random.Next(6);
                using IKeyHold? hold = await holders.TryHoldAsync($"{key}");
                counts.Doubled += hold is not null && !held.Add(key) ? 1 : 0;
                await cluster.DelayAsync(Seconds(cluster.Random.NextDouble() / 10));
                if (hold is not null)
                {
                    counts.Taken++;
                    counts.Lost += hold.Lost.IsCancellationRequested ? 1 : 0;
                    held.Remove(key);
                }
            }
        });

    [Test]
    public Task Shutdown_should_serve_a_key_until_its_hold_ends_or_the_timeout([Values] bool releases) =>
        TestCluster.RunAsync(1, releases, static async (cluster, releases) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            IKeyHold hold = await hosts[0].HoldAsync("jobs/1");
            Task<TimeSpan> stopping = cluster.MeasureAsync(() => cluster.StopAsync(hosts[0]));

            await cluster.DelayAsync(Seconds(10));
            Assert.That(await hosts[1].GetAsync("/jobs/1/name"), Is.EqualTo("web0"));
            (releases ? hold : null)?.Dispose();

            Assert.That((await stopping).TotalSeconds, Is.EqualTo(releases ? 10 : 30).Within(0.5));
            Assert.That(hold.Lost.IsCancellationRequested, Is.EqualTo(!releases));
            Assert.That(cluster.FindEvents(EventIds.KeysAbandoned), Has.Length.EqualTo(releases ? 0 : 1));
            Assert.That(await hosts[1].GetAsync("/jobs/1/name"), Is.EqualTo("web1"));
        });

    [TestCase("kill", 0.5)]
    [TestCase("crash", 10)]
    public Task Keys_of_a_failed_instance_should_become_free(string fault, double seconds) =>
        TestCluster.RunAsync(1, (string[])[fault, $"{seconds}"], static async (cluster, input) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            (string owned, string unrelated) = (hosts[0].FindOwnedKey(), hosts[2].FindOwnedKey());
            await hosts[0].HoldAsync("jobs/a");

            (input[0] == "kill" ? cluster.Kill : (Action<TestHost>)cluster.Crash)(hosts[0]);

            Assert.That(await cluster.MeasureAsync(() => hosts[1].HoldAsync(unrelated)), Is.LessThan(Seconds(0.1)));
            Assert.That(await cluster.MeasureAsync(() => hosts[1].HoldAsync(owned)), Is.LessThan(Seconds(double.Parse(input[1], null))));
            await cluster.DelayAsync(Seconds(0.1));
            await hosts[2].HoldAsync("jobs/a");
        });

    [Test]
    [Seeds]
    public Task Resumed_holder_should_lose_only_the_keys_that_another_has_taken_and_serve_none_meanwhile() =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 20)), static async cluster =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            string key = hosts[cluster.Random.Next(3)].FindOwnedKey();
            (IKeyHold old, IKeyHold untouched) = (await hosts[0].HoldAsync(key), await hosts[0].HoldAsync("other"));
            cluster.Pause(hosts[0], Seconds(14));
            await cluster.DelayAsync(Seconds(12));
            IKeyHold successor = await hosts[1].HoldAsync(key);

            await cluster.DelayAsync(Seconds(2));

            Assert.That(hosts[0].Get<RoutingParts>().Holders.TryPin(KeyHash.Of(key)), Is.Null);
            await cluster.UntilAsync(() => old.Lost.IsCancellationRequested, Seconds(1));
            Assert.That(await hosts[0].GetAsync($"/{key}/name"), Is.EqualTo("web1"));
            Assert.That((successor.Lost.IsCancellationRequested, untouched.Lost.IsCancellationRequested), Is.EqualTo((false, false)));
            Assert.That(cluster.FindEvents(EventIds.KeyLost), Has.Length.EqualTo(1));
        });

    [Test]
    public Task Older_hold_and_its_stream_should_end_when_a_partition_heals() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.CutsEndConnections = true;
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        hosts[0].ClockOffset = TimeSpan.FromHours(1);
        IKeyHold older = await hosts[0].HoldAsync("jobs/1");
        using HttpResponseMessage events = await hosts[0].OpenAsync("/jobs/1/events");
        cluster.Cut([hosts[0]], hosts[1..]);
        await cluster.DelayAsync(Seconds(90));
        IKeyHold newer = await hosts[1].HoldAsync("jobs/1");

        cluster.Heal();

        await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 3));
        await cluster.DelayAsync(Seconds(1));
        Assert.That((older.Lost.IsCancellationRequested, newer.Lost.IsCancellationRequested), Is.EqualTo((true, false)));
        Assert.That(hosts[0].Get<RoutedApp>().Running, Is.Zero);
    });

    [Test]
    public Task Instance_that_was_alone_should_grant_no_key_that_the_others_hold() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.CutsEndConnections = true;
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        (TestHost alone, TestHost holder, TestHost taker) = (hosts[0], hosts[1], hosts[2]);
        cluster.Cut([holder, taker], [alone]);
        cluster.Crash(alone);
        await cluster.DelayAsync(Seconds(30));
        await cluster.RestartAsync(alone);
        HolderView merged = new([.. alone.Node.All.View.Members, .. holder.Node.All.View.Members]);
        string key = Enumerable.Range(0, 1000).Select(static i => $"jobs/{i}")
            .First(key => merged.FindOwner(KeyHash.Of(key)) == alone.Node.Id);
        IKeyHold hold = await holder.HoldAsync(key);

        // The holder's report reaches the key's owner after the query does.
        holder.Lag = Seconds(0.2);
        cluster.Heal();
        await cluster.UntilAsync(() => alone.Node.All.View.Members.Count == 3 && taker.Node.All.View.Members.Count == 3);

        Assert.That(await taker.TryHoldAsync(key), Is.Null);
        await cluster.DelayAsync(Seconds(2));
        Assert.That(hold.Lost.IsCancellationRequested, Is.False);
    });

    [TestCase(false, 0.05)]
    [TestCase(true, 1.1)]
    public Task Join_should_delay_new_keys_only_until_the_instance_has_reported(bool isOneFrozen, double seconds) =>
        TestCluster.RunAsync(1, (isOneFrozen, seconds), static async (cluster, join) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            HolderView before = new(hosts[0].Node.All.View.Members);
            if (join.isOneFrozen)
            {
                cluster.Pause(hosts[2], Seconds(5));
            }

            Task<TestHost> joining = cluster.StartWebAsync();
            await cluster.UntilAsync(() => hosts[0].Node.All.View.Members.Count == 4);
            HolderView after = new(hosts[0].Node.All.View.Members);
            string key = Enumerable.Range(0, 1000).Select(static i => $"jobs/{i}").First(key =>
                before.FindOwner(KeyHash.Of(key)) == hosts[0].Node.Id
                    && after.FindOwner(KeyHash.Of(key)) == hosts[0].Node.Id);

            TimeSpan longest = TimeSpan.Zero;
            for (TimeSpan end = cluster.Elapsed + Seconds(8); cluster.Elapsed < end; await cluster.DelayAsync(Seconds(0.05)))
            {
                TimeSpan wait = await cluster.MeasureAsync(async () => (await hosts[1].HoldAsync(key)).Dispose());
                longest = wait > longest ? wait : longest;
            }

            await joining;
            Assert.That(longest, Is.LessThan(Seconds(join.seconds)));
        });

    [Test]
    public Task Broken_link_should_affect_only_its_two_instances_until_it_heals() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        (string viaThird, string viaSecond) = (hosts[2].FindOwnedKey(), hosts[1].FindOwnedKey());
        await hosts[1].HoldAsync(viaThird);
        cluster.Cut(hosts[0], hosts[1]);

        Assert.That(await hosts[0].TryHoldAsync(viaThird), Is.Null);
        Assert.That(await hosts[2].GetAsync($"/{viaThird}/name"), Is.EqualTo("web1"));
        Task<IKeyHold?> taking = hosts[0].TryHoldAsync(viaSecond).AsTask();
        Task<string[]> statuses = Task.WhenAll(hosts[0].GetAsync($"/{viaThird}/name"), hosts[0].GetAsync($"/{viaSecond}/name"));
        Assert.That((await cluster.MeasureAsync(() => statuses)).TotalSeconds, Is.InRange(15, 18));
        Assert.That(await statuses, Is.EqualTo(["502", "503"]));
        await cluster.UntilAsync(() => taking.Exception?.InnerException is TimeoutException, Seconds(1));

        cluster.Heal();
        await cluster.DelayAsync(Seconds(10));
        Assert.That(await hosts[0].GetAsync($"/{viaThird}/name"), Is.EqualTo("web1"));
        await hosts[2].HoldAsync(viaSecond);
    });

    [Test]
    [Category("Slow")]
    public Task Instance_should_keep_100000_keys_through_a_join_and_refuse_more_until_it_releases_one() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost first = (await cluster.StartFarmAsync(1))[0];
            List<IKeyHold> holds = [];
            for (int i = 0; i < 100_000; i++)
            {
                holds.Add(await first.HoldAsync($"jobs/{i}"));
            }

            TestHost second = await cluster.StartWebAsync();

            IKeyHold?[] taken = await Task.WhenAll(Enumerable.Range(0, 500).Select(i => second.TryHoldAsync($"jobs/{i * 200}").AsTask()));
            Assert.That(taken, Is.All.Null);
            Assert.That(first.Measure().Owned + second.Measure().Owned, Is.EqualTo(100_000));
            Assert.That(first.TryHoldAsync("more").AsTask().Exception?.InnerException, Is.TypeOf<InvalidOperationException>());
            Assert.That(await first.GetAsync("/jobs/more/name"), Is.EqualTo("503"));
            Assert.That(await second.GetAsync("/jobs/7/name"), Is.EqualTo("web0"));
            holds[0].Dispose();
            Assert.That(await first.GetAsync("/jobs/more/name"), Is.EqualTo("web0"));
        });

    [Test]
    public Task Applications_should_not_share_their_keys() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost shop = await cluster.StartWebAsync(application: "My Shop");
        TestHost admin = await cluster.StartWebAsync(application: "My-Shop");

        await shop.HoldAsync("jobs/1");

        Assert.That(await admin.GetAsync("/jobs/1/name"), Is.EqualTo("web1"));
    });

    [Test]
    public Task Hosts_without_a_web_server_should_share_their_keys() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost one = await cluster.StartAsync("one", static host => host.Services.AddNodeGroupsRouting());
        TestHost two = await cluster.StartAsync("two", static host => host.Services.AddNodeGroupsRouting());

        await one.HoldAsync("sync/7");

        Assert.That(await two.TryHoldAsync("sync/7"), Is.Null);
    });

    /// <summary>Works from the first moment of its host to the last, although it was registered before routing.</summary>
    private sealed class Worker(IServiceProvider services, Func<IHolders, Task> work) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                await work(services.GetRequiredService<IHolders>());
            }
        }
    }
}
