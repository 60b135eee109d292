using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>In which order a server writes the burst of another one to its clients.</summary>
internal sealed class HubBurstTests
{
    private const int Burst = 50;

    /// <summary>With very many clients, the burst is written in parts, between which its sender sees progress.</summary>
    [TestCase(3, 49)]
    [TestCase(2048, 32)]
    public Task Burst_should_be_written_client_by_client(int clients, int longestRun) =>
        TestCluster.RunAsync(1, (clients, longestRun), static async (cluster, test) =>
        {
            TestHost[] hosts = await StartWithAsync(cluster, 2, static services => services.AddSignalR().AddNodeGroups());
            List<string> writes = [];
            JsonHubProtocol protocol = new();
            for (int i = 0; i < test.clients; i++)
            {
                await hosts[1].Get<HubLifetimeManager<Hub>>().OnConnectedAsync(new Client($"{i}", writes) { Protocol = protocol });
            }

            IClientProxy all = hosts[0].Get<IHubContext<Hub>>().Clients.All;
            await all.SendAsync("first");
            await cluster.DelayAsync(Seconds(1));
            writes.Clear();

            await Task.WhenAll(Enumerable.Range(0, Burst).Select(number => all.SendAsync("tick", number)));
            await cluster.DelayAsync(Seconds(1));

            int[] starts = [.. Enumerable.Range(0, writes.Count).Where(i => i == 0 || writes[i] != writes[i - 1]), writes.Count];
            Assert.That(writes, Has.Count.EqualTo(Burst * test.clients));
            Assert.That(starts.Zip(starts[1..], static (start, next) => next - start).Max(), Is.InRange(test.longestRun, test.longestRun + 1));
        });

    private sealed class Client(string id, List<string> writes)
        : HubConnectionContext(new DefaultConnectionContext(id), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
    {
        public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
        {
            writes.Add(ConnectionId);
            return ValueTask.CompletedTask;
        }
    }
}
