using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary><c>CallAnyAsync</c> while one of three workers is lost.</summary>
internal sealed class AtMostOnceTests
{
    private static readonly RpcMethod<int, int> s_charge = RpcMethod.Create<int, int>("charge");

    internal enum Route
    {
        LiveGroup,
        DefinedGroup,
        Selection,
    }

    [Test]
    public Task Kill_should_fail_only_the_calls_that_were_sent([Values] Route route) =>
        TestCluster.RunAsync(1, route, static async (cluster, route) =>
        {
            Shop shop = await Shop.OpenAsync(cluster, route);
            await shop.OrderAsync(100);

            cluster.Kill(shop.Victim);
            await cluster.DelayAsync(2 * cluster.Latency);
            await shop.OrderAsync(100);

            int[] failed = await shop.FindFailedAsync();
            Assert.That(shop.Charged, Is.Unique);
            Assert.That(failed, Is.Not.Empty.And.All.LessThan(100));
        });

    [Test]
    public Task Crash_should_fail_no_call_once_the_member_is_suspected([Values] Route route) =>
        TestCluster.RunAsync(1, route, static async (cluster, route) =>
        {
            Shop shop = await Shop.OpenAsync(cluster, route);
            shop.Options = new CallOptions { Timeout = Seconds(30) };
            NodeId victim = shop.Victim.Node.Id;
            await shop.OrderAsync(100);

            cluster.Crash(shop.Victim);
            while (shop.Caller.All.View.Find(victim)?.Status == MemberStatus.Alive)
            {
                await shop.OrderAsync(1);
            }

            int beforeSuspicion = shop.Orders;
            await shop.OrderAsync(1000);

            int[] failed = await shop.FindFailedAsync();
            Assert.That(shop.Charged, Is.Unique);
            Assert.That(failed, Is.Not.Empty.And.All.LessThan(beforeSuspicion));
        });

    [Test]
    public Task Idempotent_call_should_be_repeated_after_a_kill([Values] Route route) =>
        TestCluster.RunAsync(1, route, static async (cluster, route) =>
        {
            Shop shop = await Shop.OpenAsync(cluster, route);
            shop.Options = new CallOptions { IsIdempotent = true };
            await shop.OrderAsync(100);

            cluster.Kill(shop.Victim);
            await shop.OrderAsync(100);

            Assert.That(await shop.FindFailedAsync(), Is.Empty);
            Assert.That(shop.Charged, Is.Not.Unique);
        });

    [Test]
    public Task Call_that_a_shutdown_cuts_off_should_not_be_repeated([Values] bool isKilled) =>
        TestCluster.RunAsync(1, isKilled, static async (cluster, isKilled) =>
        {
            Shop shop = await Shop.OpenAsync(cluster, Route.LiveGroup);
            shop.Work = Seconds(60);
            shop.Options = new CallOptions { Timeout = Seconds(200) };
            await shop.OrderAsync(30);

            Task stopping = cluster.StopAsync(shop.Victim);
            await cluster.DelayAsync(Seconds(0.1));
            if (isKilled)
            {
                cluster.Kill(shop.Victim);
            }

            await stopping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Assert.That(await shop.FindFailedAsync(), Is.Not.Empty);
            Assert.That(shop.Charged, Is.Unique);
        });

    /// <summary>An idle worker leaves without waiting for anybody, so the first calls cross its announcement.</summary>
    [Test]
    public Task Shutdown_should_fail_no_call([Values] Route route, [Values] bool isIdle) =>
        TestCluster.RunAsync(1, (route, isIdle), static async (cluster, setup) =>
        {
            cluster.Latency = TimeSpan.FromMilliseconds(50);
            Shop shop = await Shop.OpenAsync(cluster, setup.route);
            await shop.OrderAsync(setup.isIdle ? 0 : 100);

            Task stopping = cluster.StopAsync(shop.Victim);
            await shop.OrderAsync(300);
            await stopping;

            Assert.That(await shop.FindFailedAsync(), Is.Empty);
            Assert.That(shop.Charged, Is.Unique);
        });

    [Test]
    public Task Call_whose_reply_was_lost_should_not_be_repeated_after_a_shutdown() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Shop shop = await Shop.OpenAsync(cluster, Route.LiveGroup);
            await shop.OrderAsync(15);
            cluster.Loss = 1;
            await cluster.DelayAsync(Seconds(0.3));
            cluster.Loss = 0;

            await cluster.DelayAsync(Seconds(1));
            await cluster.StopAsync(shop.Victim);

            Assert.That(await shop.FindFailedAsync(), Is.Not.Empty);
            Assert.That(shop.Charged, Is.Unique);
        });

    private sealed class Shop(TestCluster cluster)
    {
        private readonly List<Task> _calls = [];
        private Func<int, ValueTask<int>> _call = null!;

        public INode Caller { get; private set; } = null!;

        public TestHost Victim => cluster.Hosts[^1];

        public List<int> Charged { get; } = [];

        public int Orders => _calls.Count;

        public CallOptions? Options { get; set; }

        public TimeSpan Work { get; set; } = Seconds(0.2);

        public static async Task<Shop> OpenAsync(TestCluster cluster, Route route)
        {
            Shop shop = new(cluster);
            INode caller = shop.Caller = (await cluster.StartAsync("caller")).Node;
            for (int i = 0; i < 3; i++)
            {
                INode worker = (await cluster.StartAsync($"worker{i}", shop.AddWorker)).Node;
                await worker.JoinAsync("workers");
            }

            await cluster.DelayAsync(Seconds(5));
            IGroup group = route == Route.DefinedGroup
                ? caller.Groups.Put("shards", [.. cluster.Hosts.Skip(1).Select(static host => host.Address)])
                : caller.Groups.Find("workers")!;
            shop._call = order => route == Route.Selection
                ? caller.All.Where("role", "worker").CallAnyAsync(s_charge, order, shop.Options)
                : group.CallAnyAsync(s_charge, order, shop.Options);
            return shop;
        }

        /// <summary>Starts a hundred calls per second.</summary>
        public async Task OrderAsync(int count)
        {
            for (int i = 0; i < count; i++)
            {
                _calls.Add(_call(Orders).AsTask());
                await cluster.DelayAsync(Seconds(0.01));
            }
        }

        public async Task<int[]> FindFailedAsync()
        {
            await Task.WhenAll(_calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return [.. Enumerable.Range(0, Orders).Where(order => !_calls[order].IsCompletedSuccessfully)];
        }

        private void AddWorker(IHostApplicationBuilder host) => host.Services
            .AddNodeGroups(static options => options.Tags["role"] = "worker")
            .AddNodeGroupsHandler(s_charge, async (TimeProvider clock, int order, CancellationToken stop) =>
            {
                Charged.Add(order);
                await Task.Delay(Work, clock, stop);
                return order;
            });
    }
}
