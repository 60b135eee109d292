using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Delivery;

namespace NodeGroups.Testing.Tests;

/// <summary>A subscriber that keeps a copy of a price as the manual teaches. The copy has to end right.</summary>
internal sealed class ReloadTests
{
    private static readonly Topic<int> s_prices = Topic.Create<int>("prices");
    private static readonly Topic<ReadOnlyMemory<byte>> s_noise = Topic.CreateBytes("noise");

    [Test]
    public Task Reload_that_throws_should_be_repeated_with_all_losses_while_messages_continue() => TestCluster.RunAsync(1, static async cluster =>
    {
        Shop shop = new(cluster);
        TestHost publisher = await cluster.StartAsync("publisher");
        TestHost web = await cluster.StartAsync("web", shop.AddTo);
        await cluster.DelayAsync(Seconds(5));
        cluster.Cut(publisher, web);
        shop.HasDatabase = false;
        await shop.ChangeAsync(publisher.Node.All, 1);
        await cluster.DelayAsync(Seconds(150));
        cluster.Heal();
        await cluster.DelayAsync(Seconds(30));

        await publisher.Node.All.GossipAsync(s_prices, 2);
        await cluster.UntilAsync(() => shop.Copy == 2, Seconds(1));
        shop.Price = 3;
        shop.HasDatabase = true;
        await cluster.UntilAsync(() => shop.Copy == 3, Seconds(31));
        await cluster.DelayAsync(Seconds(120));

        Assert.That(shop.Reloads.Select(static report => (report.Lost, report.MayHaveLostMore)), Is.EqualTo([(1L, true)]));
        Assert.That(
            cluster.Transcript.Count(static line => line.Contains("OnLoss callback of the subscriber")),
            Is.InRange(5, 15),
            "the pauses grow");
    });

    [Test]
    public Task Stop_should_end_the_attempts_of_a_reload() => TestCluster.RunAsync(1, static async cluster =>
    {
        Shop shop = new(cluster) { HasDatabase = false };
        TestHost publisher = await cluster.StartAsync("publisher");
        TestHost web = await cluster.StartAsync("web", shop.AddTo);
        cluster.Kill(publisher);
        await cluster.DelayAsync(Seconds(100));

        Assert.That(await cluster.MeasureAsync(() => cluster.StopAsync(web)), Is.LessThan(Seconds(1)));
    });

    [Test]
    public Task Messages_that_were_waiting_should_not_undo_a_reload() => TestCluster.RunAsync(1, static async cluster =>
    {
        Shop shop = new(cluster) { MessageTime = Seconds(0.5) };
        TestHost publisher = await cluster.StartAsync("publisher");
        await cluster.StartAsync("web", shop.AddTo);
        for (int price = 1; price <= 100; price++)
        {
            await shop.ChangeAsync(publisher.Node.All, price);
        }

        await cluster.DelayAsync(Seconds(0.1));
        shop.Price = 101;
        cluster.Kill(publisher);
        await cluster.UntilAsync(() => shop.Reloads.Count == 1, Seconds(20));
        await cluster.DelayAsync(Seconds(120));

        Assert.That((shop.Copy, shop.Reloads.Count), Is.EqualTo((101, 2)));
    });

    [Test]
    public Task Steady_backlog_should_not_repeat_a_reload_for_ever() => TestCluster.RunAsync(1, static async cluster =>
    {
        Shop shop = new(cluster) { MessageTime = Seconds(1) };
        TestHost other = await cluster.StartAsync("other");
        TestHost web = await cluster.StartAsync("web", shop.AddTo);
        cluster.Kill(other);

        for (int price = 1; price <= 150; price++)
        {
            await shop.ChangeAsync(web.Node.All, price);
            await cluster.DelayAsync(Seconds(price < 5 ? 0 : 1));
        }

        Assert.That(shop.Reloads, Has.Count.EqualTo(2));
    });

    [TestCase("all", 20, 0, false)]
    [TestCase("all", 90, 0, true)]
    [TestCase("orders", 90, 0, true)]
    [TestCase("all", 5, 700, true)]
    public Task Change_during_the_warm_up_should_arrive_or_cause_a_reload(string group, int seconds, int laterMessages, bool reloads) =>
        TestCluster.RunAsync(1, (group, seconds, laterMessages, reloads), static async (cluster, given) =>
        {
            Shop shop = new(cluster) { Group = given.group, WarmUp = Seconds(given.seconds) };
            INode publisher = (await cluster.StartAsync("publisher")).Node;
            IGroup published = given.group == "all" ? publisher.All : await publisher.JoinAsync(given.group);
            Task starting = cluster.StartAsync("web", shop.AddTo);
            await cluster.DelayAsync(Seconds(1));

            await shop.ChangeAsync(published, 1);
            await DisplaceAsync(published, given.laterMessages);
            await starting;
            await cluster.DelayAsync(Seconds(10));

            Assert.That((shop.Copy, shop.Reloads.Count > 0), Is.EqualTo((1, given.reloads)));
        });

    [Test]
    public Task Start_should_cause_no_reload_if_all_that_is_gone_is_older_than_the_application() => TestCluster.RunAsync(1, static async cluster =>
    {
        Shop shop = new(cluster);
        INode publisher = (await cluster.StartAsync("publisher")).Node;
        await DisplaceAsync(publisher.All, 700);
        await cluster.DelayAsync(Seconds(5));

        await cluster.StartAsync("web", shop.AddTo);
        await cluster.DelayAsync(Seconds(60));
        await cluster.StartAsync("further");
        await cluster.DelayAsync(Seconds(60));

        Assert.That(shop.Reloads, Is.Empty);
    });

    [Test]
    public Task Instance_that_has_started_apart_should_reload_after_the_merge() => TestCluster.RunAsync(1, static async cluster =>
    {
        Shop shop = new(cluster);
        TestHost publisher = await cluster.StartAsync("publisher");
        TestHost web = await cluster.StartAsync("web", shop.AddTo);
        await cluster.StopAsync(web);
        cluster.Cut(publisher, web);
        await cluster.RestartAsync(web);
        await shop.ChangeAsync(publisher.Node.All, 1);
        await cluster.DelayAsync(Seconds(150));

        cluster.Heal();

        await cluster.UntilAsync(() => shop.Copy == 1, Seconds(30));
    });

    /// <summary>Publishes messages of which 560 fill the retention.</summary>
    private static async Task DisplaceAsync(IGroup group, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await group.GossipAsync(s_noise, new byte[60_000]);
        }
    }

    /// <summary>A price in a database, and the copy of one instance.</summary>
    private sealed class Shop(TestCluster cluster)
    {
        public GroupName Group { get; init; } = GroupName.All;

        public TimeSpan WarmUp { get; init; }

        public TimeSpan MessageTime { get; init; }

        public bool HasDatabase { get; set; } = true;

        public int Price { get; set; }

        public int Copy { get; private set; }

        public List<LossReport> Reloads { get; } = [];

        public void AddTo(IHostApplicationBuilder host)
        {
            Copy = Price;
            host.Services.AddHostedService(_ => new Preparation(() => cluster.DelayAsync(WarmUp)));
            host.Services.AddSingleton(this).AddNodeGroupsSubscriber(
                s_prices,
                static (Shop shop, Rumor<int> price, CancellationToken _) => shop.ApplyAsync(price.Value),
                options =>
                {
                    options.Group = Group;
                    options.OnLoss = static (shop, report, _) => shop.ReloadAsync(report);
                });
        }

        public async Task ChangeAsync(IGroup group, int price) => await group.GossipAsync(s_prices, Price = price);

        private async Task ApplyAsync(int price)
        {
            await cluster.DelayAsync(MessageTime);
            Copy = price;
        }

        private Task ReloadAsync(LossReport report)
        {
            Copy = HasDatabase ? Price : throw new IOException("The database does not answer.");
            Reloads.Add(report);
            return Task.CompletedTask;
        }
    }

    /// <summary>What a program does between its registrations and the start of its node.</summary>
    private sealed class Preparation(Func<Task> run) : BackgroundService, IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => run();

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
