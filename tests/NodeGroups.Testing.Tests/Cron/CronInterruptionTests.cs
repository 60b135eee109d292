using NodeGroups.Owners;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>What happens to a cron run whose instance shuts down or crashes.</summary>
internal sealed class CronInterruptionTests
{
    private const int PauseEvent = 1784;
    private const int AbandonedEvent = 1785;

    [TestCase(3, 30, 10, 10)]
    [TestCase(3, 30, 500, 15)]
    [TestCase(3, 100, 500, 50)]
    [TestCase(1, 30, 4, 4)]
    [TestCase(1, 30, 500, 5)]
    public Task Run_should_get_time_to_finish_at_a_shutdown(int instances, int timeout, int work, int expected) =>
        TestCluster.RunAsync(1, (instances, timeout, work, expected), static async (cluster, input) =>
    {
        CronApplication app = new(cluster) { Expression = "1 * * * *", ShutdownTimeout = Seconds(input.timeout) };
        app.Work = (clock, _, stop) => Task.Delay(Seconds(input.work), clock, stop);
        await app.AddAsync(input.instances);
        await cluster.UntilAsync(() => app.Runs.Count == 1, Seconds(70));

        await cluster.StopAsync(app.Owner);
        await cluster.DelayAsync(Seconds(10));

        Assert.That(
            (app.Runs[0].Ended - app.Runs[0].Started)!.Value.TotalSeconds, Is.EqualTo(input.expected).Within(0.1));
        Assert.That(app.Runs, Has.Count.EqualTo(input.instances > 1 && input.work > input.expected ? 2 : 1));
    });

    [Test]
    public Task Run_should_get_five_seconds_if_all_instances_stop() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        await app.AddAsync(3);
        await app.UntilSecondAsync(61);

        await Task.WhenAll(cluster.Hosts.Select(cluster.StopAsync));

        Assert.That(app.Runs.Single().Ended!.Value.TotalSeconds, Is.EqualTo(66).Within(0.1));
    });

    [Test]
    public Task Run_that_throws_during_a_shutdown_should_repeat() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        app.Work = async (clock, _, stop) =>
        {
            await Task.Delay(Seconds(5), clock, stop);
            ObjectDisposedException.ThrowIf(app.Runs.Count == 1, app);
        };
        await app.AddAsync(2);
        await app.UntilSecondAsync(61);

        await cluster.StopAsync(app.Owner);

        await app.UntilSecondAsync(80);
        Assert.That(app.Completed, Is.EqualTo([1]));
    });

    [TestCase(5, new[] { 60, 63, 126 })]
    [TestCase(2, new[] { 60, 123, 186 })]
    public Task Run_that_kills_its_process_should_pause_and_then_fail(int instances, int[] starts) =>
        TestCluster.RunAsync(1, (instances, starts), static async (cluster, input) =>
    {
        CronApplication app = new(cluster) { Expression = "1 * * * *" };
        await app.AddAsync(input.instances);

        for (int crash = 1; crash <= 3; crash++)
        {
            await cluster.UntilAsync(() => app.Runs.Count == crash, Seconds(70));
            await app.AddAsync(app.Running.Length == 1 ? 1 : 0);
            await cluster.DelayAsync(Seconds(0.5));
            cluster.Kill(app.Owner);
        }

        await cluster.DelayAsync(Seconds(200));
        Assert.That(app.Runs.Select(static run => run.Started.TotalSeconds), Is.EqualTo(input.starts).Within(2));
        Assert.That(cluster.FindEvents(AbandonedEvent), Has.Length.EqualTo(1));
    });

    [Test]
    public Task Last_instance_should_repeat_a_crashed_run_once_another_has_joined() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        await app.AddAsync(2);
        await app.UntilSecondAsync(61);
        cluster.Kill(app.Owner);
        await app.UntilSecondAsync(80);

        await app.AddAsync();

        await app.UntilSecondAsync(82);
        Assert.That(app.Runs.Select(static run => run.Started.TotalSeconds), Is.EqualTo([60, 80]).Within(1.5));
    });

    [Test]
    public Task Shutdowns_and_lost_majorities_should_not_count_as_crashes([Values] bool isPartition) =>
        TestCluster.RunAsync(1, isPartition, static async (cluster, isPartition) =>
    {
        CronApplication app =
            new(cluster) { Expression = "1 * * * *", Options = new OwnerOptions { MinimumMembers = 2 } };
        app.Work = static (clock, _, stop) => Task.Delay(Seconds(500), clock, stop);
        await app.AddAsync(3);
        await app.UntilSecondAsync(61);

        for (int move = 2; move <= 5; move++)
        {
            TestHost owner = app.Owner;
            if (isPartition)
            {
                cluster.Cut([owner], app.Running.Except([owner]));
            }
            else
            {
                // The platform kills the process during the run's time to finish.
                await app.AddAsync();
                _ = cluster.StopAsync(owner);
                await cluster.DelayAsync(Seconds(1));
                cluster.Kill(owner);
            }

            await cluster.UntilAsync(() => app.Runs.Count == move, Seconds(30));
            cluster.Heal();
            await cluster.DelayAsync(Seconds(60));
        }

        Assert.That(cluster.FindEvents(PauseEvent), Is.Empty);
    });

    [Test]
    public Task Kill_should_repeat_a_requested_run_on_a_former_owner() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app =
            new(cluster) { Expression = "1 * * * *", Options = new OwnerOptions { MinimumMembers = 2 } };
        await app.AddAsync(3);
        await app.UntilSecondAsync(90);
        TestHost former = app.Owner;
        cluster.Cut([former], app.Running.Except([former]));
        await app.UntilSecondAsync(130);
        cluster.Heal();
        await app.UntilSecondAsync(200);

        await (await former.Node.All.GetValuesAsync(ValueMap.Create<string>("cron-requests"))).SetAsync("report", "a");
        await app.UntilSecondAsync(201);
        cluster.Kill(app.Owner);

        await app.UntilSecondAsync(240);
        Assert.That(app.Owner, Is.EqualTo(former));
        Assert.That(app.Completed, Is.EqualTo([1, 200 / 60.0]).Within(0.02));
    });
}
