using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>Scheduled calls that the instances of a program create at their start.</summary>
internal sealed class ScheduledCallTests
{
    private static readonly RpcMethod<int, int> s_recount = RpcMethod.Create<int, int>("recount");

    /// <summary>With the shorter time, new nodes also find the schedule's creation among the messages of the last minute.</summary>
    [TestCase(20)]
    [TestCase(85)]
    public Task Call_should_run_once_on_each_member_although_none_lives_for_an_interval(int secondsBetween) =>
        TestCluster.RunAsync(1, secondsBetween, static async (cluster, secondsBetween) =>
        {
            List<double> runs = [];
            TestHost[] hosts = [await StartAsync(cluster, "a", runs), await StartAsync(cluster, "b", runs)];
            double start = cluster.Elapsed.TotalSeconds;
            await ScheduleAsync(hosts[0], delay: 10);

            while (cluster.Elapsed.TotalSeconds < start + 220)
            {
                await cluster.DelayAsync(Seconds(secondsBetween));
                foreach (TestHost host in hosts)
                {
                    await cluster.StopAsync(host);
                    await cluster.RestartAsync(host);
                    await ScheduleAsync(host, delay: 10);
                }
            }

            Assert.That(runs.Select(time => time - start), Is.EqualTo([10.0, 10, 110, 110, 210, 210]).Within(1));
        });

    [Test]
    public Task Creators_that_start_together_should_neither_repeat_nor_cancel_a_run() => TestCluster.RunAsync(1, static async cluster =>
    {
        List<double> runs = [];
        cluster.Latency = Seconds(0.02);
        TestHost[] hosts = [await StartAsync(cluster, "a", runs), await StartAsync(cluster, "b", runs)];

        await Task.WhenAll(hosts.Select(static host => ScheduleAsync(host, delay: 0)));
        await cluster.DelayAsync(Seconds(110));

        Assert.That(runs, Has.Count.EqualTo(4));
        Assert.That(hosts.Select(static host => host.Node.GetStatus().Schedules.Single().Failures), Is.All.Zero);
    });

    [TestCase(30)]
    [TestCase(70)]
    public Task Creators_should_agree_on_a_rhythm_after_a_partition(int offset) => TestCluster.RunAsync(1, offset, static async (cluster, offset) =>
    {
        List<double>[] runs = [[], []];
        TestHost[] hosts = [await StartAsync(cluster, "a", runs[0]), await StartAsync(cluster, "b", runs[1])];
        cluster.CutsEndConnections = true;
        cluster.Cut([hosts[0]], [hosts[1]]);
        await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 1));
        await ScheduleAsync(hosts[0], delay: 0);
        await cluster.DelayAsync(Seconds(offset));
        await ScheduleAsync(hosts[1], delay: 0);

        cluster.Heal();
        await cluster.DelayAsync(Seconds(210));

        Assert.That(runs[0][^1], Is.EqualTo(runs[1][^1]).Within(1));
        Assert.That(runs.SelectMany(static times => times.Zip(times.Skip(1), static (one, next) => next - one)), Is.All.InRange(50, 150));
    });

    [Test]
    public Task Later_instance_should_see_the_key_and_cancel_by_it() => TestCluster.RunAsync(1, static async cluster =>
    {
        List<double> runs = [];
        Schedule created = await ScheduleAsync(await StartAsync(cluster, "old", runs), delay: 10);
        IGroup all = (await StartAsync(cluster, "new", runs)).Node.All;
        Assert.That(created.Key, Is.EqualTo("recount"));
        Assert.That((await all.GetStatusAsync()).Members.Select(static node => node.Schedules.Single().Schedule), Is.EqualTo([created, created]));

        Assert.That((await all.CancelScheduleAsync("other")).Results, Is.EqualTo([false, false]));
        Assert.That((await all.CancelScheduleAsync("recount")).Results, Is.EqualTo([true, true]));
        await cluster.DelayAsync(Seconds(20));

        Assert.That(runs, Is.Empty);
    });

    private static Task<Schedule> ScheduleAsync(TestHost host, int delay) =>
        host.Node.All.ScheduleAsync(Seconds(100), s_recount, 0, new ScheduleOptions { Key = "recount", Delay = Seconds(delay) }).AsTask();

    private static Task<TestHost> StartAsync(TestCluster cluster, string name, List<double> runs) =>
        cluster.StartAsync(name, host => host.Services.AddNodeGroups(options => options.Handle(s_recount, async (_, _, token) =>
        {
            runs.Add(cluster.Elapsed.TotalSeconds);
            await cluster.DelayAsync(Seconds(1)).WaitAsync(token);
            return 0;
        })));
}
