using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.AspNetCore.Tests.Lifetime;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A burst that nearly fills its share of a small heap reaches a healthy instance, although its sender awaits
/// nothing.</summary>
internal sealed class SmallHeapBurstTests
{
    private const int Heap = 96 << 20;

    private static readonly What[] s_withShare =
        [.. Enum.GetValues<What>().Except([What.Value, What.HybridCache, What.FusionCache, What.OutputCache])];

    [Test]
    [Category("Slow")]
    public Task Burst_within_its_share_should_arrive(
        [ValueSource(nameof(s_withShare))] What what) =>
        TestCluster.RunAsync(1, what, static async (cluster, what) =>
        {
            Payload payload = CreateBurst(what);
            Instance sender = await Instance.StartReceiverAsync(cluster, payload, Heap);
            Instance receiver = await Instance.StartReceiverAsync(cluster, payload, Heap);

            // On 100 Mbit/s, the whole burst has to wait in the sender, and a hub's channel leaves the receiver behind.
            cluster.Hosts[0].UploadLimit = 12_500_000;
            await payload.SendAtOnceAsync(sender);
            await cluster.DelayAsync(TimeSpan.FromSeconds(5));

            Assert.That(await payload.CountArrivedAsync(receiver), Is.EqualTo(payload.Count));
        });

    private static Payload CreateBurst(What what) => what switch
    {
        What.SmallMessages =>
            Create(parts: 4, 20_000, static async (one, text) => await one.Node.All.GossipAsync(Instance.News, text)),
        What.LargeMessages =>
            Create(parts: 4, 200_000, static async (one, text) => await one.Node.All.GossipAsync(Instance.News, text)),
        What.Call =>
            Create(parts: 4, 200_000, static async (one, text) => await one.Node.All.CallAllAsync(Instance.Post, text)),
        What.GossipedCall =>
            Create(
                parts: 8, 20_000, static async (one, text) => await one.Node.All.GossipCallAsync(Instance.Post, text)),
        What.Channel => Create(parts: 8, 20_000, static (one, text) => one.SendOnChannelAsync(text)),
        What.Hub =>
            Create(
                parts: 8,
                20_000,
                static (one, text) => one.Get<IHubContext<WorkHub>>().Clients.All.SendAsync("Post", text)),
        _ =>
            Create(
                parts: 4,
                100_000,
                static (one, text) => one.Get<IDistributedCache>().SetStringAsync(text.TrimEnd(), text)) with
            {
                HasArrived = static async (one, key) => await one.Get<IDistributedCache>().GetAsync(key) is not null,
            },
    };

    /// <summary>Creates a burst of nine tenths of a share, of which the heap has so many parts.</summary>
    private static Payload Create(int parts, int bytes, Func<Instance, string, Task> send) => new(
        Heap / parts / bytes * 9 / 10,
        (one, key) => send(one, key.PadRight(bytes)),
        static (one, key) => Task.FromResult(one.Inbox.Exists(text => text.StartsWith(key, StringComparison.Ordinal))));
}
