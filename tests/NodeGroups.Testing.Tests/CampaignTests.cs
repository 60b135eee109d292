using NodeGroups.Campaign;

namespace NodeGroups.Testing.Tests;

/// <summary>A few seeds of the campaigns, and the defects that they have found.</summary>
internal sealed class CampaignTests
{
    private const int Missed = 5;

    private static readonly Topic<int> s_news = Topic.Create<int>("news");

    private static IEnumerable<TestCaseData> Campaigns =>
    [
        CreateCase("everything", EverythingScenario.RunAsync),
        CreateCase("values", ValueScenario.RunAsync),
        CreateCase("owners", OwnerScenario.RunAsync),
        CreateCase("hubs", HubScenario.RunAsync),
        CreateCase("sessions", SessionScenario.RunAsync),
    ];

    /// <summary>These repeat the scenario of <c>everything</c> with a part of its workloads and faults.</summary>
    private static IEnumerable<TestCaseData> PartsOfEverything =>
    [
        CreateCase("faults", EverythingScenario.RunAsync, Selections.Faults),
        CreateCase("caches", EverythingScenario.RunAsync, Selections.Caches),
        CreateCase("deployments", EverythingScenario.RunAsync, Selections.Deployments),
        CreateCase("sick", EverythingScenario.RunAsync, Selections.Sick),
    ];

    [Test]
    public async Task Nodes_should_keep_their_promises_in_one_round_of_faults()
    {
        FaultPlan plan = FaultPlan.Dense(minutes: 1) with { Hosts = 3, Selection = Selections.Faults };

        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync([1], plan, EverythingScenario.RunAsync);

        Assert.That(runs.Single().Elapsed, Is.GreaterThan(plan.Duration));
    }

    [Test]
    [Soak]
    public async Task Nodes_should_keep_their_promises_under_random_faults()
    {
        FaultPlan plan = FaultPlan.Dense(minutes: 5);

        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync([1, 2, 3], plan, EverythingScenario.RunAsync);

        Assert.That(runs.Select(static run => run.Elapsed), Is.All.GreaterThan(plan.Duration));
    }

    [TestCaseSource(nameof(Campaigns))]
    [Category("Slow")]
    public async Task Campaign_should_pass_with_one_seed(Func<TestCluster, FaultPlan, Task> scenario, FaultPlan plan)
    {
        TestRun run = await TestCluster.RunAsync(seed: 1, plan, scenario);

        Assert.That(run.Elapsed, Is.GreaterThan(plan.Duration));
    }

    [TestCaseSource(nameof(Campaigns))]
    [TestCaseSource(nameof(PartsOfEverything))]
    [Soak]
    public async Task Campaign_should_pass_with_the_same_hashes_in_two_processes(
        Func<TestCluster, FaultPlan, Task> scenario, FaultPlan plan)
    {
        // The other order shows a state that one seed leaves behind for the next.
        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync([1, 2], plan, scenario);
        IReadOnlyList<TestRun> again = await TestCluster.RunManyAsync([2, 1], plan, scenario);

        Assert.That(runs.Select(static run => run.Elapsed), Is.All.GreaterThan(plan.Duration));
        Assert.That(again.Reverse().Select(static run => run.Hash), Is.EqualTo(runs.Select(static run => run.Hash)));
    }

    [TestCase(5)]
    [TestCase(7, 13, 35, Category = SoakAttribute.Categories)]
    [TestCase(2, 18, 24, 47, Category = SoakAttribute.Categories)]
    [TestCase(85, 100, 185, 205, Category = SoakAttribute.Categories)]
    [TestCase(242, 286, 345, Category = SoakAttribute.Categories)]
    [TestCase(240, 535, 664, 1186, 11350, Category = SoakAttribute.Categories)]
    [Category("Slow")]
    public Task Full_links_should_lose_nothing(params int[] seeds) =>
        TestCluster.RunManyAsync(seeds, FaultPlan.Dense(minutes: 1), FullLinkScenario.RunAsync);

    [TestCase(false, TestName = "Reader_should_count_losses_of_a_publisher_that_returns_with_new_members")]
    [TestCase(true, TestName = "Reader_should_count_losses_of_a_publisher_that_returns_after_new_members")]
    [Category("Slow")]
    public Task Reader_should_count_losses_of_a_publisher_that_it_has_forgotten(bool returnsLater) =>
        TestCluster.RunManyAsync([1, 2, 3], returnsLater, ReturnAfterLongCutAsync);

    [Test]
    [Category("Slow")]
    public Task Service_of_a_long_cut_should_reach_all_members_with_the_first_comparison() =>
        TestCluster.RunManyAsync([1, 2, 3, 4], static async cluster =>
        {
            List<TestHost> hosts = [];
            for (int i = 0; i < 10; i++)
            {
                hosts.Add(await cluster.StartAsync($"h{i}"));
                hosts[i].Node.Catalogue.Offer("prices", static (_, _) => ValueTask.CompletedTask);
            }

            cluster.Cut(hosts[..1], hosts[1..]);
            await cluster.DelayAsync(TimeSpan.FromMinutes(1));
            await hosts[0].Node.All.ActivateServiceAsync("prices");
            await cluster.DelayAsync(TimeSpan.FromMinutes(15));
            cluster.Heal();
            await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 10));

            await cluster.UntilAsync(
                () => hosts.All(static host => host.Node.GetStatus().Services.Count == 1), TimeSpan.FromSeconds(35));
        });

    [Test]
    public Task Call_that_waits_for_a_full_queue_should_end_at_its_deadline() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost caller = await cluster.StartAsync("caller");
            TestHost target = await cluster.StartAsync("target");
            var method = RpcMethod.CreateBytes("bytes");
            CallOptions options = new() { Timeout = TimeSpan.FromMilliseconds(300) };
            byte[] large = new byte[64 * 1024];
            cluster.Cut(caller, target);
            Task[] filling = [.. Enumerable.Range(0, 400).Select(_ => CallAsync())];
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(10));
            TimeSpan start = cluster.Elapsed;

            await CallAsync();

            Assert.That(cluster.Elapsed - start, Is.EqualTo(options.Timeout).Within(2).Milliseconds);
            await Task.WhenAll(filling);

            async Task CallAsync() =>
                await ((Task)caller.Node.CallAsync(target.Address, method, large, options).AsTask())
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        });

    private static TestCaseData CreateCase(string command, Func<TestCluster, FaultPlan, Task> scenario, Selection? selection = null) =>
        new TestCaseData(scenario, FaultPlan.Dense(minutes: 1) with { Selection = selection }).SetArgDisplayNames(command);

    private static async Task ReturnAfterLongCutAsync(TestCluster cluster, bool returnsLater)
    {
        TestHost reader = await cluster.StartAsync("reader");
        TestHost publisher = await cluster.StartAsync("publisher");
        TestHost[] others = [await cluster.StartAsync("a"), await cluster.StartAsync("b")];
        await using ISubscription<int> news = reader.Node.All.Subscribe(s_news);
        await using IAsyncEnumerator<Rumor<int>> rumors = news.GetAsyncEnumerator();
        await cluster.DelayAsync(TimeSpan.FromMinutes(1));
        await publisher.Node.All.GossipAsync(s_news, 0);
        await rumors.MoveNextAsync();

        // The others come back as new members, so the end of the cut looks like a merge of two clusters.
        cluster.Cut([reader], [publisher, .. others]);
        await cluster.DelayAsync(TimeSpan.FromMinutes(1));
        await Task.WhenAll(others.Select(cluster.RestartAsync));
        for (int i = 0; i < Missed; i++)
        {
            await publisher.Node.All.GossipAsync(s_news, 1);
        }

        await cluster.DelayAsync(TimeSpan.FromMinutes(15));
        if (returnsLater)
        {
            cluster.Cut([publisher], others);
            await cluster.DelayAsync(TimeSpan.FromMinutes(1));
            Array.ForEach(others, other => cluster.Heal(reader, other));
            await cluster.DelayAsync(TimeSpan.FromMinutes(1));
        }

        cluster.Heal();
        await cluster.DelayAsync(TimeSpan.FromMinutes(1));
        await publisher.Node.All.GossipAsync(s_news, 2);
        await rumors.MoveNextAsync();

        Assert.That((rumors.Current.Value, rumors.Current.LostBefore), Is.EqualTo((2, (long)Missed)));
    }
}
