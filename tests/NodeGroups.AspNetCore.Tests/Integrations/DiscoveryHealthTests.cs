using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.DiscoverySteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>How the health checks of an application decide who gets requests.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class DiscoveryHealthTests
{
    private const string Both = "http://a/ http://b/";
    private const string OnlyB = "http://b/";

    [Test]
    public Task Unhealthy_instance_should_be_left_out_until_it_recovers() => TestCluster.RunAsync(1, static async cluster =>
    {
        Check check = new();
        TestHost caller = await StartPairAsync(cluster, checks => checks.AddCheck("database", check).AddCheck("silent", new Check { Status = null }));
        await ExpectAsync(cluster, caller, Both);

        check.Status = HealthStatus.Unhealthy;
        await ExpectAsync(cluster, caller, OnlyB);
        await ExpectAsync(cluster, caller, OnlyB);

        check.Status = HealthStatus.Degraded;
        await ExpectAsync(cluster, caller, Both);
        Assert.That(
            cluster.Transcript,
            Has.One.Contains("The health check database is unhealthy")
                .And.One.Contains("All unhealthy health checks have recovered"));
    });

    [TestCase(0.001)]
    [TestCase(3)]
    public Task Instance_that_is_unhealthy_from_its_start_should_get_no_request(double secondsOfCheck) =>
        TestCluster.RunAsync(1, secondsOfCheck, static async (cluster, secondsOfCheck) =>
        {
            TestHost caller = await StartBesideRunningAsync(cluster, checks => checks.AddAsyncCheck("warm-up", async () =>
            {
                await Task.Delay(Seconds(secondsOfCheck), cluster.Clock);
                return HealthCheckResult.Unhealthy();
            }));

            for (int step = 0; step < 100; step++)
            {
                await cluster.DelayAsync(Seconds(0.1));
                Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo(OnlyB));
            }
        });

    [TestCase(true, 1.1)]
    [TestCase(false, 5.1)]
    public Task New_instance_should_soon_get_requests_unless_a_check_fails(bool answers, double seconds) =>
        TestCluster.RunAsync(1, (answers, seconds), static async (cluster, given) =>
        {
            Check check = new() { Status = given.answers ? HealthStatus.Healthy : null };
            TestHost caller = await StartBesideRunningAsync(cluster, checks => checks.AddCheck("database", check));

            await cluster.DelayAsync(Seconds(given.seconds));

            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo(Both));
            Assert.That(cluster.FindEvents(EventIds.ServiceUnhealthy, EventIds.ServiceRecovered), Is.Empty);
        });

    [Test]
    public Task Only_instance_should_get_requests_before_its_checks_answer() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost caller = await StartCallerAsync(cluster);
        await StartCheckedAsync(cluster, static checks => checks.AddCheck("silent", new Check { Status = null }));

        await cluster.DelayAsync(Seconds(0.1));

        Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://a/"));
    });

    [Test]
    public Task Unhealthy_instances_should_stay_if_they_are_the_majority() => TestCluster.RunAsync(1, static async cluster =>
    {
        Check check = new() { Status = HealthStatus.Unhealthy };
        TestHost caller = await StartPairAsync(cluster, checks => checks.AddCheck("database", check));
        await cluster.StartAsync("c", host => host.Services
            .AddNodeGroupsServiceEndpoint("catalog", "http://c").AddNodeGroupsServiceEndpoint("catalog", "http://c:81")
            .AddHealthChecks().AddCheck("database", check));
        await ExpectAsync(cluster, caller, $"{Both} http://c:81/ http://c/");

        await OfferAsync(cluster, "d");
        await ExpectAsync(cluster, caller, "http://b/ http://d/");
    });

    [TestCase(HealthStatus.Healthy)]
    [TestCase(HealthStatus.Unhealthy)]
    public Task Check_without_an_answer_should_be_repeated_and_change_nothing(HealthStatus last) =>
        TestCluster.RunAsync(1, last, static async (cluster, last) =>
        {
            Check check = new() { Status = last };
            TestHost caller = await StartPairAsync(cluster, checks => checks.AddCheck("database", check)
                .Services.Configure<HealthCheckPublisherOptions>(static options => options.Timeout = Seconds(1)));
            await cluster.DelayAsync(Seconds(1));
            int runs = check.Runs;

            check.Status = null;

            await ExpectAsync(cluster, caller, last == HealthStatus.Healthy ? Both : OnlyB);
            Assert.That(check.Runs - runs, Is.EqualTo(2));
        });

    [Test]
    public Task Predicate_and_periods_should_decide_how_often_a_check_runs() => TestCluster.RunAsync(1, static async cluster =>
    {
        Check usual = new();
        Check rare = new();
        Check excluded = new() { Status = HealthStatus.Unhealthy };
        TestHost caller = await StartPairAsync(cluster, checks => checks.AddCheck("usual", usual).AddCheck("excluded", excluded)
            .Add(new HealthCheckRegistration("rare", rare, failureStatus: null, tags: null) { Period = Seconds(30) })
            .Services.Configure<HealthCheckPublisherOptions>(static options =>
            {
                options.Period = Seconds(20);
                options.Predicate = static check => check.Name != "excluded";
            }));
        await cluster.DelayAsync(Seconds(35));

        await ExpectAsync(cluster, caller, Both);
        Assert.That((usual.Runs, rare.Runs, excluded.Runs), Is.EqualTo((3, 2, 0)));
    });

    [Test]
    public Task Check_that_cannot_be_created_should_fail_and_leave_the_node_live() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost caller = await StartPairAsync(cluster, static checks => checks.Add(
            new HealthCheckRegistration("database", static _ => throw new IOException("No connection."), failureStatus: null, tags: null)));
        await cluster.DelayAsync(Seconds(20));

        await ExpectAsync(cluster, caller, OnlyB);
        Assert.That(cluster.Hosts[0].Node.GetHealth().IsLive, Is.True);
    });

    /// <summary>Event 104 is the framework's.</summary>
    [TestCase("check", HealthStatus.Degraded, 104)]
    [TestCase("constructor", HealthStatus.Unhealthy, 1989)]
    [TestCase("constructor", HealthStatus.Degraded, 1991)]
    [TestCase("predicate", HealthStatus.Degraded, 1991)]
    public Task Exception_of_a_check_should_be_logged(string source, HealthStatus status, int eventId) =>
        TestCluster.RunAsync(1, (source, status, eventId), static async (cluster, state) =>
        {
            (string source, HealthStatus status, int eventId) = state;
            IOException failure = new("No connection.");
            TestHost host = await StartCheckedAsync(cluster, checks =>
            {
                checks.Services.AddFakeLogging().Configure<HealthCheckPublisherOptions>(
                    options => options.Predicate = _ => source == "predicate" ? throw failure : true);
                checks.Add(new HealthCheckRegistration(
                    "database",
                    _ => source == "constructor" ? throw failure : new ThrowingCheck(failure),
                    status,
                    tags: null));
            });
            await cluster.DelayAsync(Seconds(1));

            FakeLogRecord line = host.Get<FakeLogCollector>().GetSnapshot().First(line => line.Exception == failure);
            Assert.That(line.Id.Id, Is.EqualTo(eventId));
            Assert.That(line.Level, Is.AtLeast(LogLevel.Warning));
        });

    [Test]
    public Task Repeated_exceptions_of_a_check_should_be_counted() => TestCluster.RunAsync(1, static async cluster =>
    {
        await StartCheckedAsync(cluster, static checks => checks.Add(new HealthCheckRegistration(
            "database", static _ => throw new IOException("No connection."), HealthStatus.Degraded, tags: null)));

        await cluster.DelayAsync(Seconds(70));

        string[] warnings = cluster.Transcript.FindWarningsAndErrors();
        Assert.That(
            warnings,
            Has.Length.EqualTo(3).And.One.Contains("Suppressed 11 similar messages about exceptions"));
    });

    [Test]
    public Task Instance_whose_offers_fill_their_limit_should_be_left_out_too() => TestCluster.RunAsync(1, static async cluster =>
    {
        Check check = new();
        TestHost caller = await StartPairAsync(cluster, checks => checks.AddCheck("database", check));
        int room = 1024 - "nodegroups.endpoint.catalog".Length - "http://a:80/".Length - "nodegroups.endpoint.x".Length;
        cluster.Hosts[0].Get<NodeStarter>().Shared.Running.SetLibraryTag("nodegroups.endpoint.x", new string('x', room));

        check.Status = HealthStatus.Unhealthy;

        await ExpectAsync(cluster, caller, OnlyB);
    });

    /// <summary>Starts the instance a with health checks and b without, and returns their caller.</summary>
    private static async Task<TestHost> StartPairAsync(TestCluster cluster, Action<IHealthChecksBuilder> addChecks)
    {
        await StartCheckedAsync(cluster, addChecks);
        await OfferAsync(cluster, "b");
        return await StartCallerAsync(cluster);
    }

    /// <summary>Starts the same three, but the instance a last, as in a deployment.</summary>
    private static async Task<TestHost> StartBesideRunningAsync(TestCluster cluster, Action<IHealthChecksBuilder> addChecks)
    {
        await OfferAsync(cluster, "b");
        TestHost caller = await StartCallerAsync(cluster);
        await StartCheckedAsync(cluster, addChecks);
        return caller;
    }

    private static Task<TestHost> StartCheckedAsync(TestCluster cluster, Action<IHealthChecksBuilder> addChecks) =>
        cluster.StartAsync("a", host => addChecks(host.Services.AddNodeGroupsServiceEndpoint("catalog", "http://a").AddHealthChecks()));

    private static async Task ExpectAsync(TestCluster cluster, TestHost caller, string endpoints)
    {
        await cluster.DelayAsync(Seconds(10));
        Assert.That((await ResolveAsync(caller, Catalog)).Split(' '), Is.EquivalentTo(endpoints.Split(' ')));
    }

    private sealed class ThrowingCheck(Exception failure) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default) => throw failure;
    }

    private sealed class Check : IHealthCheck
    {
        /// <summary>Gets or sets the answer. With null, it hangs, and reports its cancellation as a failure.</summary>
        public HealthStatus? Status { get; set; } = HealthStatus.Healthy;

        public int Runs { get; private set; }

        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            Runs++;
            if (Status is { } status)
            {
                return new HealthCheckResult(status);
            }

            await new TaskCompletionSource().Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return HealthCheckResult.Unhealthy();
        }
    }
}
