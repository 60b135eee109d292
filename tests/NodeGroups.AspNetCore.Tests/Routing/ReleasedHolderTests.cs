using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Keys on an instance of 0.1.3024, which answers no search.</summary>
internal sealed class ReleasedHolderTests
{
    [Test]
    public Task Hold_should_be_refused_without_a_search() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(2);
        await hosts[0].HoldAsync(hosts[1].FindOwnedKey());
        ReportAsReleased(hosts[0], hosts[1]);
        cluster.Pause(hosts[0], Seconds(2.5));

        Task<IKeyHold?> hold = hosts[1].TryHoldAsync(hosts[1].FindOwnedKey()).AsTask();

        Assert.That(await cluster.MeasureAsync(() => hold), Is.LessThan(Seconds(0.1)));
        Assert.That(await hold, Is.Null);
    });

    [Test]
    public Task Entry_should_remember_the_holder_beside_a_frozen_owner() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            (TestHost holder, TestHost entry, TestHost owner) = (hosts[0], hosts[1], hosts[2]);
            string key = owner.FindOwnedKey();
            await holder.HoldAsync(key);
            await entry.GetAsync($"/{key}/name");
            await cluster.DelayAsync(Seconds(60));
            ReportAsReleased(holder, entry);
            cluster.Pause(owner, Seconds(4));

            Task<string> second = entry.GetAsync($"/{key}/name");

            Assert.That(await cluster.MeasureAsync(() => second), Is.LessThan(Seconds(0.1)), "A search takes longer.");
            Assert.That(await second, Is.EqualTo(holder.Name));
        });

    private static void ReportAsReleased(TestHost sender, TestHost receiver) =>
        receiver.Get<RoutingParts>().Holders.Protocol!.Receive(
            receiver.Node.All.View.Find(sender.Node.Id)!, new HolderMessage(HolderMessageKind.Report, View: 0));
}
