using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>Schedules and services on an instance that stops.</summary>
internal sealed class ScheduleStopTests
{
    private static readonly RpcMethod<int, int> s_work = RpcMethod.Create<int, int>("work");

    [TestCase(10, false, 10)]
    [TestCase(50, true, 21)]
    public Task Running_call_should_have_the_time_of_the_host(int seconds, bool isCancelled, int end) =>
        TestCluster.RunAsync(1, (seconds, isCancelled, end), static async (cluster, test) =>
        {
            List<Run> runs = [];
            await cluster.StartAsync("other");
            TestHost host = await StartAsync(cluster, "stopping", runs);
            await host.Node.Local.ScheduleAsync(Seconds(2), s_work, test.seconds);
            await cluster.DelayAsync(Seconds(3));

            await cluster.StopAsync(host);

            Assert.That(runs, Is.EqualTo([new Run(test.end, test.isCancelled)]));
        });

    private static Task<TestHost> StartAsync(TestCluster cluster, string name, List<Run> runs) => cluster.StartAsync(name, host => host.Services
        .Configure<HostOptions>(static options => options.ShutdownTimeout = Seconds(20))
        .AddNodeGroups(options => options.Handle(s_work, async (seconds, _, token) =>
        {
            TimeSpan start = cluster.Elapsed;
            await cluster.DelayAsync(Seconds(seconds)).WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            runs.Add(new Run(Math.Round((cluster.Elapsed - start).TotalSeconds), token.IsCancellationRequested));
            return 0;
        })));

    private sealed record Run(double Duration, bool IsCancelled);
}
