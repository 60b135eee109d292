using BenchmarkDotNet.Attributes;
using BenchmarkDotNet.Running;
using Cluster.Links;
using NodeGroups.Benchmarks.Overview;
using NodeGroups.Harness;

namespace NodeGroups.Conventions.Tests;

/// <summary>The README's command for BenchmarkDotNet gives one table that a person can read.</summary>
public sealed class OverviewTests
{
    private const string Filter = "*GossipVersusBroadcast*";

    [Test]
    public void Manual_should_show_each_of_at_most_20_cases()
    {
        using BenchmarkRunInfo run = BenchmarkConverter.TypeToBenchmarks(typeof(GossipVersusBroadcast));
        string page = Repository.Read("docs/performance.md");

        Assert.That(Repository.Read("README.md"), Does.Contain($"--filter '{Filter}'\n"));
        Assert.That(run.BenchmarksCases, Has.Length.InRange(1, 20));
        foreach (BenchmarkCase one in run.BenchmarksCases)
        {
            string method = one.Descriptor.WorkloadMethodDisplayInfo;
            Assert.That(page, Does.Contain($"| {method} | {one.Parameters["Bytes"]} | {one.Parameters["Nodes"]} |"));
        }
    }

    [Test]
    public void Manual_should_show_the_line_that_the_benchmark_suggests_for_a_custom_strategy()
    {
        string line = Repository.Read("benchmarks/NodeGroups.Benchmarks/Overview/GossipVersusBroadcast.cs")
            .Split('\n')
            .Single(static text => text.Contains("// [Benchmark", StringComparison.Ordinal));

        Assert.That(Repository.Read("docs/strategies.md"), Does.Contain(line.Trim().TrimStart('/', ' ')));
    }

    [Test]
    public void Method_that_is_its_own_setup_should_add_a_row_for_each_baseline()
    {
        using BenchmarkRunInfo run = BenchmarkConverter.TypeToBenchmarks(typeof(WithCustomStrategy));

        Descriptor[] all = [.. run.BenchmarksCases.Select(static one => one.Descriptor)];
        Descriptor[] added = [.. all.Where(static one => one.WorkloadMethod.Name == nameof(WithCustomStrategy.Mine))];

        Assert.That(added, Has.Length.EqualTo(all.Count(static one => one.Baseline)));
        Assert.That(added.Select(static one => one.GlobalSetupMethod), Is.All.EqualTo(added[0].WorkloadMethod));
    }

    [Test]
    public void Frames_should_share_the_upload_and_gain_nothing_from_an_idle_time()
    {
        UploadSchedule schedule = new(bytesPerSecond: 1000);

        Assert.That(schedule.Add(2000, TimeSpan.Zero).TotalSeconds, Is.EqualTo(2));
        Assert.That(schedule.Add(500, TimeSpan.FromSeconds(1)).TotalSeconds, Is.EqualTo(2.5));
        Assert.That(schedule.Add(1000, TimeSpan.FromSeconds(60)).TotalSeconds, Is.EqualTo(61));
    }

    [Test]
    [Category("Slow")]
    public async Task Dry_run_should_print_one_table_with_times_and_copies()
    {
        using RunningProgram program = new(
            new BuiltProgram("NodeGroups.Benchmarks").Prepare(["--filter", Filter, "--job", "dry"]));

        Assert.That(await program.WaitForExitAsync(), Is.Zero, () => string.Join('\n', program.Lines));

        string[] table = [.. program.Lines.Where(line => line.StartsWith('|')).Select(line => line.Replace(" ", ""))];
        Assert.That(table, Has.One.Matches(@"^\|Method\|.*\|Mean\|Error\|Time/broadcast\|Payloads/delivery\|Busiestsends\|"));
        Assert.That(table, Has.Exactly(10).Matches(@"\dms\|.*\|\d+\.\d\d\|\d+\.\d\d\|"));
        Assert.That(table, Has.Exactly(2).Matches(@"^\|Broadcast\|.*ms\|NA\|1\.00\|"));
    }

    internal sealed class WithCustomStrategy : GossipVersusBroadcast
    {
        [Benchmark, GlobalSetup(Target = nameof(Mine))]
        public Task Mine() => MeasureAsync(GossipStrategies.Push().Create);
    }
}
