using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Campaign;
using NodeGroups.SignalR;

namespace NodeGroups.Testing.Tests;

/// <summary>A SignalR hub in virtual time.</summary>
internal sealed class HubFaultTests
{
    [Test]
    public async Task Hub_should_keep_its_promises_under_random_faults()
    {
        FaultPlan plan = FaultPlan.Dense(minutes: 3);

        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync([1, 2], plan, HubScenario.RunAsync);

        Assert.That(runs.Select(static run => run.Elapsed), Is.All.GreaterThan(plan.Duration));
    }

    [Test]
    public Task Removal_from_a_group_should_fail_during_a_cut_and_still_follow_it() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost home = await cluster.StartAsync("home", static host => host.Services.AddSignalR().AddNodeGroups());
            TestHost away = await cluster.StartAsync("away", static host => host.Services.AddSignalR().AddNodeGroups());
            HubLifetimeManager<Hub> manager = away.Get<HubLifetimeManager<Hub>>();
            IHubPresence<Hub> presence = away.Get<IHubPresence<Hub>>();
            await home.Get<HubLifetimeManager<Hub>>().OnConnectedAsync(new HubConnectionContext(
                new DefaultConnectionContext("client"), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
            {
                Protocol = new JsonHubProtocol(),
            });
            await manager.AddToGroupAsync("client", "secret");
            Assert.That((await presence.GetGroupAsync("secret")).Connections, Has.Count.EqualTo(1));
            cluster.Cut(home, away);
            await cluster.DelayAsync(Seconds(20));

            await Assert.ThatAsync(
                () => manager.RemoveFromGroupAsync("client", "secret"), Throws.TypeOf<TimeoutException>());
            await Assert.ThatAsync(
                () => manager.InvokeConnectionAsync<int>("client", "ask", [], CancellationToken.None),
                Throws.TypeOf<HubException>().With.Message.Contains("home"));
            cluster.Heal();
            await cluster.DelayAsync(Seconds(10));

            HubPresence after = await presence.GetGroupAsync("secret");
            Assert.That((after.Connections.Count, after.IsComplete), Is.EqualTo((0, true)));
        });
}
