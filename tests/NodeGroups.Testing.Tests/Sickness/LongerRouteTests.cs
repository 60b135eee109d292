using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>A delay that lasts for minutes is distance, unless the member's own process causes it.</summary>
internal sealed class LongerRouteTests
{
    [Test]
    public Task Member_whose_route_has_become_longer_should_be_slow_only_for_minutes() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster);

        cluster.LinkBetween("near", "far").Delay = Seconds(0.09);

        await cluster.UntilAsync(() => hosts[0].Node.GetStatus().SlowMembers.Count == 1, Seconds(30));
        await cluster.DelayAsync(Seconds(270));
        Assert.That(hosts.SelectMany(static host => host.Node.GetStatus().SlowMembers), Is.Empty);
    });

    [Test]
    public Task Member_whose_process_runs_late_should_stay_slow([Values(0.2, 0.9)] double lag) =>
        TestCluster.RunAsync(1, lag, static async (cluster, lag) =>
        {
            TestHost[] hosts = await StartAsync(cluster);

            hosts[3].Lag = Seconds(lag);
            await cluster.DelayAsync(Seconds(400));

            Assert.That(hosts[0].Node.GetStatus().SlowMembers, Is.EqualTo([hosts[3].Node.Id]));
        });

    [Test]
    [Category("Slow")]
    public Task Link_that_has_been_full_for_minutes_should_not_hide_a_slow_member_afterwards() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster);
        cluster.LinkBetween("near", "far").Limit = 125_000;
        while (cluster.Elapsed < Seconds(300))
        {
            await hosts[0].Node.All.GossipAsync(Listener.Blobs, new byte[20_000]);
        }

        await cluster.DelayAsync(Seconds(40));
        Assert.That(hosts[0].Sees().Count(), Is.EqualTo(4));
        Assert.That(hosts[0].Node.GetStatus().SlowMembers, Is.Empty);

        cluster.LinkBetween("near", "far").Delay = Seconds(0.09);
        await cluster.UntilAsync(() => hosts[0].Node.GetStatus().SlowMembers.Count == 1, Seconds(30));
    });

    private static async Task<TestHost[]> StartAsync(TestCluster cluster)
    {
        cluster.LinkBetween("near", "far").Delay = Seconds(0.01);
        foreach (string zone in (string[])["near", "near", "near", "far"])
        {
            await cluster.StartAsync(
                $"{zone}{cluster.Hosts.Count}",
                host => host.Services.AddNodeGroups(options => options.Zone = zone),
                new TestHostSetup { Zone = zone });
        }

        await cluster.DelayAsync(Seconds(20));
        return [.. cluster.Hosts];
    }
}
