using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What callers of the distributed cache notice when a fault ends.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class CacheRecoveryTests
{
    [Test]
    public Task Calls_should_not_wait_when_an_instance_stops_counting_as_slow([Values] bool isFrozen) =>
        TestCluster.RunAsync(1, isFrozen, static async (cluster, isFrozen) =>
        {
            (_, _, TestHost victim) = await StartThreeAsync(cluster);
            await cluster.DelayAsync(Seconds(15));
            if (isFrozen)
            {
                cluster.Pause(victim, Seconds(10));
            }
            else
            {
                victim.Starve(Seconds(1));
            }

            await cluster.DelayAsync(Seconds(10));
            victim.Starve(TimeSpan.Zero);
            await cluster.DelayAsync(Seconds(5));

            TimeSpan longest = TimeSpan.Zero;
            for (TimeSpan end = cluster.Elapsed + Seconds(25); cluster.Elapsed < end;)
            {
                TimeSpan start = cluster.Elapsed;
                await Cache(victim).GetAsync(Key);
                longest = cluster.Elapsed - start > longest ? cluster.Elapsed - start : longest;
                await cluster.DelayAsync(Seconds(0.05));
            }

            Assert.That(cluster.Transcript, Has.One.Contains("web2 info: The distributed cache is keeping up"));
            Assert.That(longest, Is.LessThan(Seconds(0.02)));
        });

    /// <summary>The manual states this bound. The stalls and the writes meet each phase of the ticks.</summary>
    [Test]
    public Task Link_that_stalls_for_a_second_and_a_half_should_cause_no_stale_read([Values(2, 3)] int instances) =>
        TestCluster.RunAsync(1, instances, static async (cluster, instances) =>
        {
            for (int i = 0; i < instances; i++)
            {
                await StartAsync(cluster);
            }

            cluster.CutsEndConnections = false;
            (TestHost writer, TestHost reader) = (cluster.Hosts[0], cluster.Hosts[1]);
            for (int round = 0; round < 40; round++)
            {
                await cluster.DelayAsync(Seconds(20 + (round * 0.037)));
                cluster.Cut(writer, reader);
                Task writing = WriteAndReadAsync(delay: Seconds(round % 5 * 0.35));
                await cluster.DelayAsync(Seconds(1.5));
                cluster.Heal();
                await writing;
            }

            async Task WriteAndReadAsync(TimeSpan delay)
            {
                await cluster.DelayAsync(delay);
                for (TimeSpan end = cluster.Elapsed + Seconds(3); cluster.Elapsed < end;)
                {
                    string value = cluster.Elapsed.ToString();
                    await Cache(writer).SetStringAsync(Key, value);
                    Assert.That(await Cache(reader).GetStringAsync(Key), Is.EqualTo(value));
                    await cluster.DelayAsync(Seconds(0.05));
                }
            }
        });
}
