using Microsoft.AspNetCore.Builder;
using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Only streams that carry data have large windows.</summary>
internal sealed class IdleWindowTests
{
    [Test]
    public Task Idle_connections_should_not_slow_a_download() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(2, new RoutingLimits(StreamBytes: 24 << 20));
        await hosts[0].HoldAsync("jobs/1");
        TimeSpan alone = await DownloadAsync();

        HttpResponseMessage[] idle =
            await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => hosts[1].OpenAsync("/jobs/1/events")));
        await cluster.DelayAsync(Seconds(5.1));

        Assert.That(hosts[1].Measure().Bytes / idle.Length, Is.InRange(4000, 5000));
        Assert.That(await DownloadAsync(), Is.LessThan(1.2 * alone));

        Task<TimeSpan> DownloadAsync() => cluster.MeasureAsync(() => hosts[1].GetAsync("/jobs/1/download?blocks=100"));
    });

    [Test]
    public Task Stream_that_was_idle_should_regain_its_speed([Values(2.99, 3, 5.5, 8)] double pause) =>
        TestCluster.RunAsync(1, pause, static async (cluster, pause) =>
    {
        TestHost holder = await cluster.StartWebAsync(MapLate);
        TestHost entry = await cluster.StartWebAsync(MapLate);
        await cluster.DelayAsync(Seconds(2));
        await holder.HoldAsync("late");
        Task<string> download = entry.GetAsync("/late");

        Assert.That(await cluster.MeasureAsync(() => download), Is.LessThan(Seconds(pause + 0.2)));
        Assert.That(await download, Has.Length.EqualTo(2_000_000));

        void MapLate(WebApplication web) => web.MapGet("/late", async (TimeProvider clock) =>
        {
            await Task.Delay(Seconds(pause), clock);
            return new string('x', 2_000_000);
        }).RouteToHolder("late");
    });
}
