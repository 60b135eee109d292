namespace NodeGroups.Testing.Tests;

/// <summary>A stream in a defined group whose definition is written again and again.</summary>
internal sealed class RedefinedGroupTests
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_data = Topic.CreateBytes("data");

    [Test]
    public Task Redefinitions_should_not_slow_the_publisher_down() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.Latency = TimeSpan.FromMilliseconds(5);
        TestHost[] hosts = await cluster.StartManyAsync(3);
        NodeAddress[] addresses = [.. hosts.Select(static host => host.Address)];
        IGroup[] groups = [.. hosts.Select(host => host.Node.Groups.Put("shards", addresses))];
        TimeSpan before = await cluster.MeasureAsync(() => PublishAsync(redefines: false));

        await PublishAsync(redefines: true);

        TimeSpan after = await cluster.MeasureAsync(() => PublishAsync(redefines: false));
        Assert.That(after, Is.EqualTo(before).Within(before / 10));

        async Task PublishAsync(bool redefines)
        {
            for (int i = 0; i < 1000; i++)
            {
                await groups[0].GossipAsync(s_data, new byte[8000]);
                if (redefines && i % 10 == 0)
                {
                    hosts[0].Node.Groups.Put("shards", addresses);
                }

                await cluster.DelayAsync(TimeSpan.FromMilliseconds(2));
            }
        }
    });
}
