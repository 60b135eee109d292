using NodeGroups.Protocol;

namespace NodeGroups.Tests;

internal sealed class LargeLimitTests
{
    private const int LimitTooHigh = 1072;

    [Test]
    public async Task Limit_above_half_of_the_heap_should_be_logged_at_the_first_large_message([Values] bool isAbove)
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        long half = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;
        LargePayloadSettings large = new() { BytesLimit = isAbove ? half + 1 : half };
        Node sender = await cluster.StartAsync("sender");
        Node receiver = await cluster.StartAsync("receiver", options =>
        {
            options.LoggerFactory = log;
            options.Gossip = options.Gossip with { Large = large };
        });
        Topic<ReadOnlyMemory<byte>> files = Topic.CreateBytes("files");
        await using ISubscription<ReadOnlyMemory<byte>> subscription = receiver.All.Subscribe(files);
        await sender.All.WaitForMembersAsync(2);
        await receiver.FlushLogAsync();
        Assert.That(log.Has(LimitTooHigh), Is.False);

        await sender.All.GossipAsync(files, new byte[2 * large.ThresholdBytes]);
        await subscription.FirstAsync();
        await receiver.FlushLogAsync();

        Assert.That(log.Has(LimitTooHigh), Is.EqualTo(isAbove));
    }
}
