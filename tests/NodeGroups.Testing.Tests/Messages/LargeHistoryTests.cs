using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>A member that joins after more large messages than it can fetch at once.</summary>
internal sealed class LargeHistoryTests
{
    private const int Bytes = 2_000;

    [Test]
    public Task History_should_not_displace_new_messages() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener publisher = await StartAsync(cluster, "near");
        await StartAsync(cluster, "near");
        await publisher.PublishAsync(count: 1_300, Bytes);
        cluster.LinkBetween("near", "far").Delay = Seconds(0.02);
        Listener joiner = await StartAsync(cluster, "far");
        await cluster.UntilAsync(() => publisher.Group.View.Contains(joiner.Host.Node.Id));
        Topic<ReadOnlyMemory<byte>> topic = Topic.CreateBytes("news");
        Listener news = new(joiner.Host, joiner.Group, joiner.Group.Subscribe(topic));
        _ = news.ReadAsync(cluster);

        for (int i = 0; i < 40; i++)
        {
            await publisher.Group.GossipAsync(topic, new byte[Bytes]);
            await cluster.DelayAsync(Seconds(0.05));
        }

        await cluster.DelayAsync(Seconds(50));
        Assert.That(news.Received, Is.EqualTo(40));
    });

    /// <summary>Starts a host that takes even a small message for a large one, and has memory for few of those.</summary>
    private static async Task<Listener> StartAsync(TestCluster cluster, string site)
    {
        TestHost host = await cluster.StartAsync(
            $"w{cluster.Hosts.Count + 1}",
            static builder => builder.Services.AddNodeGroups(static options => options.Gossip = options.Gossip with
            {
                PayloadBytesLimit = 100_000,
                Large = options.Gossip.Large with { ThresholdBytes = Bytes / 2, BytesLimit = 400_000 },
            }),
            new TestHostSetup { Zone = site });
        IGroup group = await host.Node.JoinAsync("orders");
        Listener listener = new(host, group, group.Subscribe(Listener.Blobs));
        _ = listener.ReadAsync(cluster);
        return listener;
    }
}
