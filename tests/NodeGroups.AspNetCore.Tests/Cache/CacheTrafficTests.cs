using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The bytes that an instance sends to one peer do not grow with the number of instances.</summary>
internal sealed class CacheTrafficTests
{
    /// <summary>The length of a measurement. It includes the lists that a busy cache needs from time to time.</summary>
    private const int MeasuredSeconds = 30;
    private const string Unit = "KB per instance and second";

    [TestCase(3, 1, 9)]
    [TestCase(10, 2.5, 14, Category = "Slow")]
    [TestCase(50, 12, 25, Category = "Slow")]
    public async Task Instance_should_send_few_kilobytes_per_second(int count, double atRest, double withWrites)
    {
        TestRun run = await TestCluster.RunAsync(1, (count, atRest, withWrites), static async (cluster, given) =>
        {
            TestHost[] hosts =
                await StartWithAsync(cluster, given.count, static services => services.AddNodeGroupsDistributedCache());
            await cluster.DelayAsync(Seconds(10));

            double idle = await MeasureKilobytesAsync(cluster, hosts, static _ => Task.CompletedTask);
            double busy = await MeasureKilobytesAsync(
                cluster, hosts, step => Cache(hosts[step % hosts.Length]).SetAsync($"key-{step}", new byte[1024]));

            cluster.Log($"{Unit}: {idle:F1} at rest, and {busy:F1} with ten writes per second");
            using (Assert.EnterMultipleScope())
            {
                Assert.That(idle, Is.AtMost(given.atRest));
                Assert.That(busy, Is.AtMost(given.withWrites));
            }
        });
        TestContext.Out.WriteLine(run.Transcript.Single(static one => one.Contains(Unit, StringComparison.Ordinal)));
    }

    /// <summary>Runs ten steps per second, and returns the mean kilobytes that a host sends per second.</summary>
    private static async Task<double> MeasureKilobytesAsync(TestCluster cluster, TestHost[] hosts, Func<int, Task> run)
    {
        long before = hosts.Sum(static host => host.BytesSent);
        for (int step = 0; step < 10 * MeasuredSeconds; step++)
        {
            await Task.WhenAll(run(step), cluster.DelayAsync(Seconds(0.1)));
        }

        return (hosts.Sum(static host => host.BytesSent) - before) / 1000.0 / hosts.Length / MeasuredSeconds;
    }
}
