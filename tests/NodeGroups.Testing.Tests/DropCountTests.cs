namespace NodeGroups.Testing.Tests;

internal sealed class DropCountTests
{
    [Test]
    public Task Healthy_cluster_should_count_no_drops_after_a_crash() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(3);
        cluster.Kill(hosts[2]);
        await cluster.DelayAsync(Seconds(60));
        long[] dropped = CountDrops();

        await cluster.DelayAsync(Seconds(300));

        Assert.That(CountDrops(), Is.EqualTo(dropped));

        long[] CountDrops() => [.. hosts[..2].Select(static host => host.Node.GetStatus().Totals.MessagesDropped)];
    });
}
