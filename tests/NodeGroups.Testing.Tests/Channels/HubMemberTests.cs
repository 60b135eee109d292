using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.SignalR;
using static NodeGroups.Testing.Tests.HubSteps;

namespace NodeGroups.Testing.Tests;

/// <summary>Which nodes count as servers of a hub: joining nodes, and workers.</summary>
internal sealed class HubMemberTests
{
    [Test]
    [Category("Slow")]
    public Task Joining_node_should_not_be_taken_for_a_silent_server([Values] bool hasHub) =>
        TestCluster.RunAsync(1, hasHub, static async (cluster, hasHub) =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            cluster.Latency = Seconds(0.1);

            Task joining = hasHub ? cluster.StartServerAsync("b") : cluster.StartAsync("b");
            await cluster.UntilAsync(() => a.Sees().Contains("b"));
            await cluster.DelayAsync(Seconds(0.01));

            await AssertNoServerIsSilentAsync(a);
            await joining;
        });

    [Test]
    public Task Invocation_should_end_although_servers_join_meanwhile() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost a = await cluster.StartServerAsync("a");
        List<Task> invocations = [];

        for (int i = 0; i < 4; i++)
        {
            // It first answers that it lacks the channel, and opens that a moment later.
            Task<TestHost> joining = cluster.StartAsync($"b{i}", static host => host.Services.AddSignalR().AddNodeGroups());
            await cluster.UntilAsync(() => a.Sees().Contains($"b{i}"));
            for (int step = 0; step < 20; step++)
            {
                invocations.Add(a.Hub().InvokeConnectionAsync<int>("closed", "Ask", [], CancellationToken.None));
                await cluster.DelayAsync(Seconds(0.0002));
            }

            (await joining).Get<HubConnectionHandler<Hub>>();
            await cluster.DelayAsync(Seconds(1));
        }

        Assert.That(invocations.Select(static one => one.Exception?.InnerException), Is.All.TypeOf<IOException>());
    });

    [Test]
    public Task Invocation_should_end_if_a_joining_node_fails_before_it_answers() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost a = await cluster.StartServerAsync("a");
        cluster.Latency = Seconds(0.1);
        Task joining = cluster.StartAsync("b");
        await cluster.UntilAsync(() => a.Sees().Contains("b"));
        await cluster.DelayAsync(Seconds(0.001));

        Task invoking = a.Hub().InvokeConnectionAsync<int>("closed", "Ask", [], CancellationToken.None);
        cluster.Crash(cluster.Hosts[1]);

        await Assert.ThatAsync(() => invoking.WaitAsync(Seconds(30), cluster.Clock), Throws.TypeOf<HubException>());
        await joining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    });

    [Test]
    [Sweep]
    public Task Dead_worker_should_not_be_taken_for_a_silent_server([Values] bool isOlder) =>
        TestCluster.RunAsync(1, isOlder, static async (cluster, isOlder) =>
        {
            TestHost? older = isOlder ? await cluster.StartWorkerAsync("worker") : null;
            TestHost a = await cluster.StartServerAsync("a");

            cluster.Kill(older ?? await cluster.StartWorkerAsync("worker"));

            await cluster.RepeatAsync(2, () => AssertNoServerIsSilentAsync(a), pause: Seconds(20));
        });

    [Test]
    public Task Worker_should_get_no_broadcast_until_it_has_a_connection() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            TestHost worker = await cluster.StartWorkerAsync("worker");
            cluster.Latency = Seconds(0.1);

            TimeSpan waited = await cluster.RepeatAsync(5, () => a.Hub().SendAllAsync("Early", Kilobytes(1000)));
            PacedClient ann = await cluster.ConnectAsync(worker, "ann");
            await a.Hub().SendAllAsync("Late", []);
            await cluster.DelayAsync(Seconds(1));

            Assert.That(waited, Is.EqualTo(TimeSpan.Zero));
            Assert.That(ann.Received, Is.EqualTo(["Late"]));
        });

    [Test]
    [Category("Slow")]
    public Task Server_that_gets_its_first_client_during_a_cut_should_miss_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            TestHost b = await cluster.StartServerAsync("b");
            cluster.Cut(a, b);

            PacedClient bob = await cluster.ConnectAsync(b, "bob");
            await a.Hub().SendAllAsync("News", []);
            cluster.Heal();

            await cluster.UntilAsync(() => bob.Received.Count == 1);
        });

    [TestCase(10)]
    [TestCase(100)]
    [Sweep]
    public Task Worker_that_gets_a_client_during_a_cut_should_warn_and_be_served_after_it(int seconds) =>
        TestCluster.RunAsync(1, seconds, static async (cluster, seconds) =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            TestHost worker = await cluster.StartWorkerAsync("worker");
            cluster.Cut(a, worker);

            PacedClient ann = await cluster.ConnectAsync(worker, "ann");
            await cluster.DelayAsync(Seconds(seconds));
            cluster.Heal();
            await cluster.UntilWholeAsync();
            await cluster.DelayAsync(Seconds(5));
            await a.Hub().SendAllAsync("News", []);

            await cluster.UntilAsync(() => ann.Received.Count == 1);
            Assert.That(cluster.FindEvents(EventIds.RoleUnconfirmed), Has.Length.EqualTo(1));
        });

    private static async Task AssertNoServerIsSilentAsync(TestHost host)
    {
        Task removing = host.Hub().RemoveFromGroupAsync("closed", "room");
        Task invoking = host.Hub().InvokeConnectionAsync<int>("closed", "Ask", [], CancellationToken.None);
        HubPresence presence = await host.Get<IHubPresence<Hub>>().GetAllAsync();

        await removing;
        await Assert.ThatAsync(() => invoking, Throws.TypeOf<IOException>());
        Assert.That(presence.Unanswered, Is.Empty);
    }
}
