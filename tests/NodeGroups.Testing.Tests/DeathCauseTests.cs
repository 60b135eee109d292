using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>Logs and the status tell a process that has ended from a machine that is silent.</summary>
internal sealed class DeathCauseTests
{
    private const string Ended = "nothing listens at its address, so its process has probably ended.";

    [Test]
    public Task Killed_process_should_be_reported_as_ended_by_every_member([Values(2, 4)] int size) =>
        TestCluster.RunAsync(1, size, static async (cluster, size) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(size);
            cluster.Kill(hosts[0]);
            await cluster.DelayAsync(Seconds(3));

            Assert.That(
                cluster.FindEvents(EventIds.Deaths),
                Has.Exactly(size - 1).Items.And.All.Contains($"dead: {Ended} Members"));
            foreach (TestHost host in hosts[1..])
            {
                ClusterStatus status = await host.Node.GetClusterStatusAsync();
                Assert.That(
                    status.Changes.Single(change => change.Kind == MemberChangeKind.Failed).Cause, Is.EqualTo(Ended));
            }
        });

    [Test]
    public Task Silent_machine_or_frozen_process_should_be_reported_as_silent([Values] bool isFrozen) =>
        TestCluster.RunAsync(1, isFrozen, static async (cluster, isFrozen) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(4);
            if (isFrozen)
            {
                cluster.Pause(hosts[0], Seconds(60));
            }
            else
            {
                cluster.Crash(hosts[0]);
            }

            await cluster.DelayAsync(Seconds(30));

            Assert.That(
                cluster.FindEvents(EventIds.Deaths),
                Has.Exactly(3).Items.And.All.Contains("dead: it did not respond"));
        });

    /// <summary>The tutorial sets this multiplier, so that a process can pause at a breakpoint.</summary>
    [Test]
    public Task Highest_suspicion_multiplier_should_allow_a_long_pause_and_still_notice_a_kill() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            for (int i = 1; i <= 3; i++)
            {
                await cluster.StartAsync($"w{i}", static builder => builder.Services.AddNodeGroups(
                    static options => options.Membership = options.Membership with { SuspicionMultiplier = 64 }));
            }

            await cluster.UntilWholeAsync();
            TestHost[] hosts = [.. cluster.Hosts];
            cluster.Pause(hosts[0], Seconds(55));
            await cluster.DelayAsync(Seconds(60));
            Assert.That(cluster.FindEvents(EventIds.Deaths), Is.Empty);

            cluster.Kill(hosts[0]);
            await cluster.DelayAsync(Seconds(1));
            Assert.That(hosts[1..].Select(host => host.Node.All.View.Members.Count), Has.All.EqualTo(2));
        });
}
