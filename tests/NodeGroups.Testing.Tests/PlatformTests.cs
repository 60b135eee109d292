using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>What makes a test cluster as harsh as production: seed nodes, addresses, links and slow hosts.</summary>
public sealed class PlatformTests
{
    private static readonly NodeAddress s_seed = NodeAddress.Parse("10.0.0.2:7400");

    [Test]
    public Task Host_that_keeps_its_seeds_should_find_only_those() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost seed = await cluster.StartAsync("seed", AddSeed, new() { Address = s_seed, KeepsSeeds = true });
        TestHost member = await cluster.StartAsync("member", AddSeed, new() { KeepsSeeds = true });
        TestHost loner = await cluster.StartAsync("loner", null, new() { KeepsSeeds = true });
        await cluster.DelayAsync(Seconds(30));
        Assert.That(seed.Node.Address, Is.EqualTo(s_seed));
        Assert.That(member.Sees(), Is.EqualTo(["member", "seed"]));
        Assert.That(loner.Sees(), Is.EqualTo(["loner"]));

        await cluster.StopAsync(seed);
        Assert.That(await CatchAsync(cluster.RestartAsync(member)), Is.InstanceOf<JoinFailedException>());

        static void AddSeed(IHostApplicationBuilder host) =>
            host.Services.AddNodeGroups(static options => options.Seeds.Add(s_seed));
    });

    [Test]
    public Task Address_should_pass_to_another_host_when_its_process_has_ended() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            TestHostSetup same = new() { Address = hosts[1].Address };
            Assert.That(await CatchAsync(cluster.StartAsync("next", null, same)), Has.Message.Contains("w2 is using"));
            Assert.That(
                await CatchAsync(cluster.StartAsync("next", null, new() { Address = default(NodeAddress) })),
                Is.InstanceOf<ArgumentException>());

            cluster.Cut(hosts[0], hosts[1]);
            cluster.Crash(hosts[1]);
            TestHost next = await cluster.StartAsync("next", Applications.Usual, same);
            await cluster.UntilWholeAsync();
            await hosts[0].PostAsync(hosts[1], "to the address");
            Assert.That(next.Mail(), Is.EqualTo(["to the address"]));
            Assert.That(await CatchAsync(cluster.RestartAsync(hosts[1])), Has.Message.Contains("next is using"));

            await cluster.StopAsync(next);
            cluster.Heal();
            await cluster.RestartAsync(hosts[1]);
            await cluster.UntilWholeAsync();
        });

    [Test]
    public Task Only_a_long_cut_should_end_a_connection_and_only_if_asked_to() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            await PostAcrossCutAsync(50, "by default");
            cluster.CutsEndConnections = true;
            await PostAcrossCutAsync(20, "short");
            await PostAcrossCutAsync(29, "short again");
            await PostAcrossCutAsync(31, "long");

            Assert.That(hosts[1].Mail(), Is.EqualTo(["by default", "short", "short again"]));

            async Task PostAcrossCutAsync(int seconds, string text)
            {
                cluster.Cut(hosts[0], hosts[1]);
                Task call = hosts[0].Node
                    .CallAsync(hosts[1].Address, Mailbox.Post, text, new CallOptions { Timeout = Seconds(60) })
                    .AsTask();
                await cluster.DelayAsync(Seconds(seconds));
                cluster.Heal();
                await CatchAsync(call);
            }
        });

    [Test]
    public Task Connections_should_share_a_limited_upload() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(4);
        string text = new('x', 50_000);
        Assert.That(() => hosts[0].UploadLimit = 0, Throws.InstanceOf<ArgumentOutOfRangeException>());
        hosts[0].UploadLimit = 1_000_000;
        long before = hosts[0].BytesSent;

        TimeSpan[] times = await Task.WhenAll(
            PostTenAsync(0, 1),
            PostTenAsync(0, 2),
            PostTenAsync(3, 0),
            cluster.MeasureAsync(() => hosts[0].PostAsync(hosts[3], "small")));

        Assert.That(times[..2], Is.All.InRange(Seconds(0.95), Seconds(1.05)));
        Assert.That(times[2..], Is.All.LessThan(Seconds(0.1)));
        Assert.That(hosts[0].BytesSent - before, Is.InRange(1_000_000, 1_020_000));
        hosts[0].UploadLimit = null;
        Assert.That(await PostTenAsync(0, 1), Is.LessThan(Seconds(0.01)));

        Task<TimeSpan> PostTenAsync(int from, int to) => cluster.MeasureAsync(
            () => Task.WhenAll(Enumerable.Range(0, 10).Select(_ => hosts[from].PostAsync(hosts[to], text))));
    });

    [TestCase(0L)]
    [TestCase(1_000_000L)]
    public Task Upload_should_follow_a_new_limit_at_once(long limit) =>
        TestCluster.RunAsync(1, limit, static async (cluster, limit) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            hosts[0].UploadLimit = 2_000;
            Task post = hosts[0].PostAsync(hosts[1], new string('x', 8_000));
            await cluster.DelayAsync(Seconds(0.5));

            hosts[0].UploadLimit = limit == 0 ? null : limit;

            Assert.That(await cluster.MeasureAsync(() => post), Is.LessThan(Seconds(0.02)));
        });

    [Test]
    public Task Slow_host_should_be_late_with_frames_and_timers() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(2);
        Ticker ticker = hosts[1].Get<Ticker>();
        int ticks = ticker.Ticks;
        hosts[1].Lag = Seconds(0.25);

        await cluster.DelayAsync(Seconds(50));
        Assert.That(ticker.Ticks - ticks, Is.EqualTo(40).Within(1));
        TimeSpan call = await cluster.MeasureAsync(() => hosts[0].PostAsync(hosts[1], "late"));
        Assert.That(call, Is.InRange(Seconds(0.25), Seconds(0.26)));
    });

    [Test]
    public Task Starved_host_should_be_late_with_frames_and_queued_work_but_not_with_timers() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            Ticker ticker = hosts[1].Get<Ticker>();
            int ticks = ticker.Ticks;
            Assert.That(() => hosts[1].Starve(Seconds(-1)), Throws.InstanceOf<ArgumentOutOfRangeException>());
            Assert.That(() => hosts[1].Starve(Seconds(3601)), Throws.InstanceOf<ArgumentOutOfRangeException>());
            hosts[1].Starve(Seconds(0.25));

            await cluster.DelayAsync(Seconds(50));
            Assert.That(ticker.Ticks - ticks, Is.EqualTo(50).Within(1));
            Assert.That(await MeasureCallAsync(), Is.InRange(Seconds(0.25), Seconds(0.26)));
            Assert.That(await MeasureQueueAsync(hosts[1]), Is.EqualTo(Seconds(0.25)));
            Assert.That(await MeasureQueueAsync(hosts[0]), Is.EqualTo(TimeSpan.Zero));

            hosts[1].Starve(TimeSpan.Zero);
            await cluster.DelayAsync(Seconds(1));
            Assert.That(await MeasureCallAsync(), Is.LessThan(Seconds(0.01)));
            Assert.That(await MeasureQueueAsync(hosts[1]), Is.EqualTo(TimeSpan.Zero));

            Task<TimeSpan> MeasureCallAsync() => cluster.MeasureAsync(() => hosts[0].PostAsync(hosts[1], "late"));

            Task<TimeSpan> MeasureQueueAsync(TestHost host) => cluster.MeasureAsync(() => Work.QueueAsync(host));
        });

    [Test]
    public Task Host_that_recovers_should_get_the_frames_that_have_waited([Values] bool starves) =>
        TestCluster.RunAsync(1, starves, static async (cluster, starves) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            Action<TimeSpan> delay = starves ? hosts[1].Starve : lag => hosts[1].Lag = lag;
            delay(Seconds(3));
            Task post = hosts[0].PostAsync(hosts[1], "late");
            await cluster.DelayAsync(Seconds(0.5));
            Assert.That(post.IsCompleted, Is.False);

            delay(TimeSpan.Zero);

            Assert.That(await cluster.MeasureAsync(() => post), Is.LessThan(Seconds(0.01)));
        });

    private static async Task<Exception?> CatchAsync(Task task)
    {
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.Exception?.InnerException;
    }

    private sealed class Work : TaskCompletionSource, IThreadPoolWorkItem
    {
        public static Task QueueAsync(TestHost host)
        {
            Work work = new();
            host.Get<StartPlan>().Platform!.QueueWork(work);
            return work.Task;
        }

        public void Execute() => SetResult();
    }
}
