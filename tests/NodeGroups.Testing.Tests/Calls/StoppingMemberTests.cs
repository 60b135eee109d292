using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary><c>CallAnyAsync</c> chooses an instance last once its shutdown has started.</summary>
public sealed class StoppingMemberTests
{
    private static readonly RpcMethod<int, string> s_name = RpcMethod.Create<int, string>("name");

    public enum Shutdown
    {
        /// <summary>The host's <c>StopAsync</c> waits for a hosted service.</summary>
        Host,

        /// <summary>Only <c>ApplicationStopping</c> is raised, as by a signal or by <c>WebHost</c>.</summary>
        Signal,

        /// <summary>The node is disposed, as in the stand-alone host, and waits for a job.</summary>
        Node,
    }

    [Test]
    public Task Stopping_instance_should_be_chosen_last([Values] Shutdown shutdown) =>
        TestCluster.RunAsync(seed: 1, shutdown, static async (cluster, shutdown) =>
        {
            TestHost caller = await cluster.StartAsync("caller");
            TestHost staying = await cluster.StartAsync("staying", Add);
            TestHost stopping = await cluster.StartAsync("stopping", host =>
            {
                Add(host);
                SlowService.Add(host, stopTime: Seconds(20));
                if (shutdown == Shutdown.Signal)
                {
                    host.Services.AddHostedService<SlowStopping>();
                }
            });
            Crew crew = new(cluster) { StopTime = Seconds(20) };
            _ = crew.RunAsync(stopping.Services, CancellationToken.None);
            await cluster.UntilAsync(() => crew.IsSettled);
            IGroup all = caller.Node.All;
            IGroup defined = caller.Node.Groups.Put("defined", [staying.Node.Address, stopping.Node.Address]);
            Member member = all.View.Find(stopping.Node.Id)!;
            Assert.That(await CallManyAsync(), Is.EquivalentTo(["staying", "stopping"]));

            switch (shutdown)
            {
                case Shutdown.Host:
                    _ = cluster.StopAsync(stopping);
                    break;
                case Shutdown.Signal:
                    stopping.Get<IHostApplicationLifetime>().StopApplication();
                    break;
                default:
                    _ = stopping.Get<NodeStarter>().Running.DisposeAsync().AsTask();
                    break;
            }

            await cluster.DelayAsync(Seconds(0.05));
            Assert.That(await CallManyAsync(), Is.EqualTo(["staying"]));
            Assert.That(await all.CallAsync(member, s_name, 0), Is.EqualTo("stopping"));
            Assert.That(all.View.Find(member.Id)!.Tags.Keys, Is.EqualTo(["role"]));
            Assert.That(all.View.Find(member.Id)!.Groups, Is.EqualTo(new GroupName[] { Crew.Group }));

            await cluster.StopAsync(staying);
            Assert.That(await all.CallAnyAsync(s_name, 0), Is.EqualTo("stopping"), "no other member is left");

            async Task<HashSet<string>> CallManyAsync()
            {
                HashSet<string> names = [];
                for (int i = 0; i < 20; i++)
                {
                    names.Add(await all.CallAnyAsync(s_name, 0));
                    names.Add(await all.Where("role", "worker").CallAnyAsync(s_name, 0));
                    names.Add(await defined.CallAnyAsync(s_name, 0));
                }

                return names;
            }
        });

    private static void Add(IHostApplicationBuilder host) => host.Services
        .AddNodeGroups(static options => options.Tags["role"] = "worker")
        .AddNodeGroupsHandler(s_name, static (INode node, int _) => node.Name);

    /// <summary>Delays the node's own <c>StoppingAsync</c>, which the host calls later.</summary>
    internal sealed class SlowStopping(TimeProvider clock) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) =>
            Task.Delay(Seconds(5), clock, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
