using System.Diagnostics.Metrics;
using System.Text.Json;
using NodeGroups.Owners;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>The guarantees of docs/cron.md.</summary>
internal sealed class CronJobTests
{
    private const int NextRunEvent = 1780;
    private const int RunFailedEvent = 1782;

    private static ValueMap<JsonElement> Progress => ValueMap.Create<JsonElement>("cron-jobs");

    [Test]
    public Task Each_occurrence_should_run_once_on_time_in_its_own_scope() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        await app.AddAsync(3);

        await app.UntilSecondAsync(210);

        Assert.That(app.Completed, Is.EqualTo([1, 2, 3]));
        Assert.That(app.Runs.Select(static run => run.Started.TotalMinutes - run.Minute), Is.All.InRange(0, 0.001));
        Assert.That(app.Runs.Select(static run => run.Job), Is.Unique.And.All.Property("IsDisposed").True);
        Assert.That(cluster.FindEvents(NextRunEvent)[^1], Does.EndWith("is due at 2025-01-01T00:04:00+00:00."));
    });

    [Test]
    public Task New_job_should_run_an_occurrence_just_after_the_startup() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        await app.UntilSecondAsync(57);
        await app.AddAsync();
        Assert.That(cluster.Elapsed, Is.InRange(Seconds(57), Seconds(60)));

        await app.UntilSecondAsync(110);

        Assert.That(app.Completed, Is.EqualTo([1]));
    });

    [Test]
    [Seeds]
    public Task Fault_at_any_moment_should_neither_skip_nor_overlap_a_run([Values("deploy", "kill", "crash")] string fault) =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 20)), fault, static async (cluster, fault) =>
        {
            CronApplication app = new(cluster);
            await app.AddAsync(3);
            foreach (int minute in (int[])[2, 4, 6, 8])
            {
                await app.UntilSecondAsync((60 * minute) + cluster.Random.Next(-4, 24));
                if (fault == "deploy")
                {
                    await app.DeployAsync(pauseSeconds: cluster.Random.Next(4));
                    continue;
                }

                app.Runs[^1].Ended ??= cluster.Elapsed;
                (fault == "kill" ? cluster.Kill : (Action<TestHost>)cluster.Crash)(app.Owner);
                await app.AddAsync();
            }

            await app.UntilSecondAsync(590);
            Assert.That(app.Completed.Distinct(), Is.EqualTo(Enumerable.Range(1, 9)));
            Assert.That(app.Runs.Zip(app.Runs.Skip(1)).Where(static pair => pair.Second.Started < pair.First.Ended), Is.Empty);
            Assert.That(fault != "deploy" || app.Completed.Length == 9, "A deployment repeats no completed run.");
        });

    [Test]
    public Task Interrupted_run_should_start_again_with_its_time_although_later_ones_are_due(
        [Values("kill", "throws", "returns")] string how) => TestCluster.RunAsync(1, how, static async (cluster, how) =>
        {
            CronApplication app = new(cluster);
            app.Work = async (clock, _, stop) => await Task.Delay(Seconds(app.Runs.Count == 1 ? 500 : 1), clock, stop)
                .ConfigureAwait(how == "returns" ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
            await app.AddAsync(3);
            await app.UntilSecondAsync(250);

            if (how == "kill")
            {
                cluster.Kill(app.Owner);
            }
            else
            {
                await cluster.StopAsync(app.Owner);
            }

            await app.UntilSecondAsync(310);
            Assert.That(app.Runs.Select(static run => run.Minute), Is.EqualTo([1, 1, 4, 5]));
            Assert.That(cluster.FindEvents(RunFailedEvent), Is.Empty);
        });

    [Test]
    public Task Run_that_throws_should_be_logged_counted_and_not_repeated([Values] bool isOwnTimeout) =>
        TestCluster.RunAsync(1, isOwnTimeout, static async (cluster, isOwnTimeout) =>
        {
            List<string> outcomes = [];
            using MeterListener listener = new();
            listener.InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name == "nodegroups.cron.runs")
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            };
            listener.SetMeasurementEventCallback<long>((_, _, tags, _) => outcomes.Add($"{tags[1].Value} {tags[2].Value}"));
            listener.Start();
            Exception failure = isOwnTimeout ? new TaskCanceledException() : new InvalidDataException();
            CronApplication app = new(cluster) { Work = (_, due, _) => due.Minute == 1 ? throw failure : Task.CompletedTask };
            await app.AddAsync(2);
            await app.UntilSecondAsync(70);

            await cluster.StopAsync(app.Owner);

            await app.UntilSecondAsync(130);
            Assert.That(app.Runs.Select(static run => run.Minute), Is.EqualTo([1, 2]));
            Assert.That(cluster.FindEvents(RunFailedEvent), Has.Length.EqualTo(1));
            Assert.That(outcomes, Is.EqualTo(["report failed", "report completed"]));
        });

    [Test]
    public Task Occurrences_during_a_long_run_should_become_one_run_with_the_latest_time() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            CronApplication app = new(cluster) { Expression = "*/10 * * * * *" };
            app.Work = (clock, _, stop) => Task.Delay(Seconds(app.Runs.Count == 1 ? 235 : 1), clock, stop);
            await app.AddAsync();

            await app.UntilSecondAsync(255);

            Assert.That(app.Completed.Select(static minute => Math.Round(60 * minute)), Is.EqualTo([10, 240, 250]));
        });

    [Test]
    [Seeds]
    public Task Frozen_owner_should_repeat_no_run_of_its_successor([Values(50, 65)] int second, [Values(14, 150)] int pause) =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 10)), (int[])[second, pause], static async (cluster, input) =>
        {
            CronApplication app = new(cluster);
            app.Work = (clock, _, stop) => Task.Delay(Seconds(app.Runs.Count == 2 && input[0] > 60 ? 8 : 0.1), clock, stop);
            await app.AddAsync(3);
            await app.UntilSecondAsync(60 + input[0]);

            cluster.Pause(app.Owner, Seconds(input[1]));

            await app.UntilSecondAsync(410);
            Assert.That(app.Completed.Distinct().Order(), Is.EqualTo(Enumerable.Range(1, 6)));
            Assert.That(app.Runs.Select(static run => run.Minute).Where(minute => minute != 2 || input[0] < 60), Is.Unique);
        });

    [Test]
    public Task Partition_should_run_the_job_on_both_sides_unless_it_needs_a_majority([Values(1, 2)] int minimum) =>
        TestCluster.RunAsync(1, minimum, static async (cluster, minimum) =>
        {
            cluster.CutsEndConnections = true;
            CronApplication app = new(cluster) { Options = new OwnerOptions { MinimumMembers = minimum } };
            await app.AddAsync(3);
            await app.UntilSecondAsync(85);

            cluster.Cut([app.Owner], app.Running.Except([app.Owner]));
            await app.UntilSecondAsync(145);
            cluster.Heal();

            await app.UntilSecondAsync(270);
            Assert.That(app.Completed, Is.EqualTo(minimum == 1 ? (double[])[1, 2, 2, 3, 4] : [1, 2, 3, 4]));
        });

    [TestCase("0 * * * *", 0, "*/2 * * * *", 0, new double[] { 6, 8 })]
    [TestCase("*/2 * * * *", 0, "3,7 * * * *", 0, new double[] { 2, 4, 7 })]
    [TestCase("8 0 * * *", 0, "8 0 * * *", 5, new double[0])]
    public Task Changed_schedule_should_take_effect_in_a_deployment_without_a_run_for_the_past(
        string before, int offsetBefore, string after, int offsetAfter, double[] expected) => TestCluster.RunAsync(
        1, new Change(before, offsetBefore, after, offsetAfter, expected), static async (cluster, change) =>
        {
            CronApplication app = new(cluster) { Expression = change.Before, Zone = CreateZone(change.OffsetBefore) };
            await app.AddAsync(3);
            await app.UntilSecondAsync(270);

            (app.Expression, app.Zone) = (change.After, CreateZone(change.OffsetAfter));
            await app.DeployAsync(pauseSeconds: 5);

            await app.UntilSecondAsync(530);
            Assert.That(app.Completed, Is.EqualTo(change.Expected));

            static TimeZoneInfo CreateZone(int minutes) =>
                TimeZoneInfo.CreateCustomTimeZone($"plus-{minutes}", TimeSpan.FromMinutes(minutes), null, null);
        });

    [Test]
    public Task Missed_occurrence_of_both_schedules_should_follow_an_interrupted_run() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            CronApplication app = new(cluster)
            {
                Expression = "1-3 * * * *",
                Work = (clock, _, stop) => Task.Delay(Seconds(cluster.Elapsed < Seconds(100) ? 600 : 1), clock, stop),
            };
            await app.AddAsync();
            await app.UntilSecondAsync(200);

            app.Expression = "1-3,30 * * * *";
            await app.DeployAsync();

            await app.UntilSecondAsync(300);
            Assert.That(app.Completed, Is.EqualTo([1, 3]));
        });

    [Test]
    public Task Occurrence_of_both_schedules_should_run_although_it_falls_into_the_hand_over() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            CronApplication app = new(cluster) { Expression = "2 * * * *" };
            await app.AddAsync();
            await app.UntilSecondAsync(119);

            app.Expression = "2,3 * * * *";
            await app.DeployAsync();

            await app.UntilSecondAsync(210);
            Assert.That(app.Completed, Is.EqualTo([2, 3]));
        });

    /// <remarks>In Berlin, 02:30 does not exist on the first day, and exists twice on the second.</remarks>
    [TestCase("2025-03-30T00:50:00Z", "2025-03-30T03:00:00+02:00")]
    [TestCase("2025-10-26T00:20:00Z", "2025-10-26T02:30:00+02:00")]
    [Category("Slow")]
    public Task Change_of_the_clocks_should_cause_one_run(string start, string due) =>
        TestCluster.RunAsync(1, (string[])[start, due], static async (cluster, input) =>
        {
            cluster.TimeLimit = TimeSpan.FromDays(400);
            await cluster.DelayAsync(DateTimeOffset.Parse(input[0], null) - CronApplication.Start);
            CronApplication app = new(cluster) { Expression = "30 2 * * *" };
            app.Zone = TimeZoneInfo.FindSystemTimeZoneById(OperatingSystem.IsWindows() ? "W. Europe Standard Time" : "Europe/Berlin");
            await app.AddAsync();

            for (int deployment = 0; deployment < 4; deployment++)
            {
                await cluster.DelayAsync(TimeSpan.FromMinutes(20));
                await app.DeployAsync();
            }

            Assert.That(app.Runs.Select(static run => $"{run.Due:yyyy-MM-ddTHH:mm:sszzz}"), Is.EqualTo([input[1]]));
        });

    [Test]
    public Task Occurrences_while_all_instances_are_down_should_run_only_with_a_data_folder([Values] bool hasFolder) =>
        TestCluster.RunAsync(1, hasFolder, static async (cluster, hasFolder) =>
        {
            CronApplication app = new(cluster) { DataFolder = hasFolder ? "/var/lib/shop" : null };
            await app.AddAsync(2);
            await app.UntilSecondAsync(90);
            await Task.WhenAll(cluster.Hosts.Select(cluster.StopAsync));

            await app.UntilSecondAsync(245);
            await Task.WhenAll(cluster.Hosts.Select(cluster.RestartAsync));

            await app.UntilSecondAsync(330);
            Assert.That(app.Completed, Is.EqualTo(hasFolder ? (double[])[1, 4, 5] : [1, 5]));
        });

    [Test]
    public Task Wrong_date_should_not_suspend_the_job_after_it_is_corrected() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        await app.AddAsync();
        cluster.Hosts[0].ClockOffset = TimeSpan.FromDays(400);
        await app.UntilSecondAsync(50);

        cluster.Hosts[0].ClockOffset = TimeSpan.Zero;

        await app.UntilSecondAsync(150);
        Assert.That(app.Completed[^2..], Is.EqualTo([1, 2]));
    });

    [Test]
    public Task Clock_that_was_ahead_should_cost_no_occurrence([Values(1, 3)] int instances) =>
        TestCluster.RunAsync(1, instances, static async (cluster, instances) =>
    {
        CronApplication app = new(cluster) { Expression = "*/5 * * * *" };
        await app.AddAsync(instances);
        await app.UntilSecondAsync(330);

        app.Owner.ClockOffset = TimeSpan.FromHours(2);
        await app.UntilSecondAsync(390);
        app.Owner.ClockOffset = TimeSpan.Zero;

        await app.UntilSecondAsync(950);
        Assert.That(app.Completed, Is.EqualTo([5, 125, 10, 15]));
    });

    [Test]
    public Task Clock_that_is_behind_should_repeat_no_occurrence() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster);
        await app.AddAsync();
        await app.UntilSecondAsync(330);

        app.Owner.ClockOffset = TimeSpan.FromMinutes(-3);

        await app.UntilSecondAsync(570);
        Assert.That(app.Completed, Is.EqualTo([1, 2, 3, 4, 5, 6]));
    });

    [TestCase("*/5 * * * *", "*/10 * * * *", 20)]
    [TestCase("15 * * * *", "10 * * * *", 15)]
    public Task Changed_expression_should_keep_a_run_for_missed_occurrences(string before, string after, int minute) =>
        TestCluster.RunAsync(1, (before, after, minute), static async (cluster, change) =>
    {
        CronApplication app = new(cluster) { Expression = change.before };
        await cluster.StartAsync("keeper");
        await app.UntilSecondAsync(11 * 60);
        await app.AddAsync();
        await app.UntilSecondAsync(12 * 60);
        await cluster.StopAsync(cluster.Hosts[1]);
        await app.UntilSecondAsync(22 * 60);

        app.Expression = change.after;
        await app.AddAsync();

        await app.UntilSecondAsync(23 * 60);
        Assert.That(app.Completed, Is.EqualTo([change.minute]));
    });

    /// <remarks>Data folders keep this JSON, so every later version has to read it.</remarks>
    [Test]
    public Task Stored_progress_of_version_1_should_be_continued() => TestCluster.RunAsync(1, static async cluster =>
    {
        const string Stored =
            """{"schedule":"* * * * * UTC","next":"2024-12-31T23:58:00+00:00","running":"2024-12-31T23:57:00+00:00"}""";
        TestHost keeper = await cluster.StartAsync("keeper");
        ISharedValues<JsonElement> progress = await keeper.Node.All.GetValuesAsync(Progress);
        await progress.SetAsync("report", JsonElement.Parse(Stored));
        CronApplication app = new(cluster);

        await app.AddAsync();

        await app.UntilSecondAsync(55);
        Assert.That(app.Completed, Is.EqualTo([-3, 0]));
        Assert.That(
            progress.Entries["report"].GetRawText(),
            Does.StartWith("""{"schedule":"* * * * * UTC","next":"2025-01-01T00:01:00+00:00","running":null,"""));
    });

    [Test]
    public Task Stored_progress_of_version_2_should_be_continued() => TestCluster.RunAsync(1, static async cluster =>
    {
        const string Stored = """
            {"schedule":"0 2 * * * UTC","next":"2025-01-01T02:00:00+00:00","running":"2024-12-31T02:00:00+00:00",
            "since":"2024-12-01T02:00:00+00:00","instance":"web-3","runner":"000000000000000a000000000000000a",
            "crashed":"000000000000000b000000000000000b 000000000000000c000000000000000c",
            "request":{"id":"a","started":"2024-12-31T09:00:00+00:00"},
            "last":{"due":"2024-12-31T02:00:00+00:00","ended":"2024-12-31T02:00:04+00:00","instance":"web-1",
            "error":"IOException"}}
            """;
        TestHost keeper = await cluster.StartAsync("keeper");
        await (await keeper.Node.All.GetValuesAsync(Progress)).SetAsync("report", JsonElement.Parse(Stored));
        CronApplication app = new(cluster) { Expression = "0 2 * * *" };

        await app.AddAsync();
        Assert.That((await keeper.Node.GetClusterStatusAsync()).FailedCronJobs, Has.One.Contains("web-1"));
        await app.UntilSecondAsync(10);

        Assert.That((await keeper.Node.GetClusterStatusAsync()).FailedCronJobs, Is.EqualTo(
        [
            "The cron job report failed on web-3 at 2025-01-01 00:00:02 +00:00 because its instances kept crashing. "
            + "Its next run is at 2025-01-01 02:00:00 +00:00.",
        ]));
    });

    public sealed record Change(string Before, int OffsetBefore, string After, int OffsetAfter, double[] Expected);
}
