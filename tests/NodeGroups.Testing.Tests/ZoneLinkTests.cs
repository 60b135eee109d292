namespace NodeGroups.Testing.Tests;

/// <summary>The link that the hosts of two zones share.</summary>
internal sealed class ZoneLinkTests
{
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_take = RpcMethod.CreateBytes("take");

    [Test]
    public Task Hosts_should_share_each_direction_and_leave_other_routes_free() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster, "east", "east", "west", "west", "north", null);
        TestZoneLink link = cluster.LinkBetween("west", "east");
        link.Limit = 1_000_000;
        long before = link.BytesSent;

        TimeSpan[] times = await Task.WhenAll(
            SendAsync(0, 2), SendAsync(1, 3), SendAsync(3, 0), SendAsync(0, 1), SendAsync(0, 4), SendAsync(5, 2));

        Assert.That(times[..2], Is.All.InRange(Seconds(0.95), Seconds(1.05)));
        Assert.That(times[2], Is.InRange(Seconds(0.5), Seconds(0.6)));
        Assert.That(times[3..], Is.All.LessThan(Seconds(0.01)));
        Assert.That(link.BytesSent - before, Is.InRange(1_500_000, 1_530_000));

        Task<TimeSpan> SendAsync(int from, int to) => cluster.MeasureAsync(() => CallAsync(hosts[from], hosts[to], 500_000));
    });

    [TestCase(250_000, 1_000_000)]
    [TestCase(1_000_000, 250_000)]
    public Task Stream_should_get_the_smaller_of_upload_and_link(int upload, int limit) =>
        TestCluster.RunAsync(1, (upload, limit), static async (cluster, given) =>
        {
            TestHost[] hosts = await StartAsync(cluster, "east", "west");
            hosts[0].UploadLimit = given.upload;
            cluster.LinkBetween("east", "west").Limit = given.limit;

            TimeSpan time = await cluster.MeasureAsync(
                () => Task.WhenAll(Enumerable.Range(0, 25).Select(_ => CallAsync(hosts[0], hosts[1], 20_000))));

            Assert.That(time, Is.InRange(Seconds(2), Seconds(2.15)));
        });

    [Test]
    public Task Delay_should_add_to_each_way_of_a_dial_and_a_call() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.LinkBetween("east", "west").Delay = Seconds(0.1);
        await StartAsync(cluster, "east");

        Assert.That(await cluster.MeasureAsync(() => StartAsync(cluster, "west")), Is.AtLeast(Seconds(0.4)));
        TimeSpan call = await cluster.MeasureAsync(() => CallAsync(cluster.Hosts[0], cluster.Hosts[1], 10));
        Assert.That(call, Is.InRange(Seconds(0.2), Seconds(0.205)));
    });

    [Test]
    public Task Wrong_zones_and_values_should_be_refused() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestZoneLink link = cluster.LinkBetween("east", "west");

        Assert.That(cluster.LinkBetween("west", "east"), Is.SameAs(link));
        Assert.That(() => cluster.LinkBetween("east", "east"), Throws.ArgumentException.With.Message.Contains("two different zones"));
        Assert.That(() => cluster.LinkBetween("east", " "), Throws.ArgumentException);
        Assert.That(() => link.Limit = 0, Throws.InstanceOf<ArgumentOutOfRangeException>());
        Assert.That(() => link.Delay = Seconds(-1), Throws.InstanceOf<ArgumentOutOfRangeException>());
        await Assert.ThatAsync(() => StartAsync(cluster, string.Empty), Throws.ArgumentException.With.Message.Contains("zone"));
    });

    private static async Task<TestHost[]> StartAsync(TestCluster cluster, params string?[] zones)
    {
        foreach (string? zone in zones)
        {
            TestHost host = await cluster.StartAsync($"w{cluster.Hosts.Count + 1}", configure: null, new TestHostSetup { Zone = zone });
            host.Node.Handle(s_take, static (_, _, _) => ValueTask.FromResult(ReadOnlyMemory<byte>.Empty));
        }

        return [.. cluster.Hosts];
    }

    private static Task<ReadOnlyMemory<byte>> CallAsync(TestHost from, TestHost to, int bytes) =>
        from.Node.CallAsync(to.Address, s_take, new byte[bytes]).AsTask();
}
