using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>A loss makes its whole way from the protocol to a reader. The receiver accepts smaller payloads than the
/// publisher, which loses a message without depending on time.</summary>
[TestFixture(2000, Description = "The message is refused.")]
[TestFixture(100_000, Description = "Its transfer is given up.")]
internal sealed class LossBetweenNodesTests(int tooManyBytes)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_blobs = Topic.CreateBytes("blobs");

    private MemoryCluster _cluster = null!;
    private Node _publisher = null!;
    private ISubscription<ReadOnlyMemory<byte>> _subscription = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _cluster = new MemoryCluster();
        _publisher = await _cluster.StartAsync("publisher");
        Node receiver = await _cluster.StartAsync(
            "receiver", static options => options.Gossip = new GossipSettings { PayloadBytesLimit = 1000 });
        await _publisher.All.WaitForMembersAsync(2, _cluster.Token);
        _subscription = receiver.All.Subscribe(s_blobs);

        // Whatever follows a delivered message cannot be taken for history.
        await PublishAsync(1);
        await ReadAsync();
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _subscription.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Test]
    public async Task Next_message_should_tell_how_many_were_lost_before_it()
    {
        await PublishAsync(tooManyBytes);
        await PublishAsync(tooManyBytes);
        RumorId next = await PublishAsync(1);
        Rumor<ReadOnlyMemory<byte>> afterLoss = await ReadAsync();
        await PublishAsync(1);
        Rumor<ReadOnlyMemory<byte>> later = await ReadAsync();

        Assert.That(afterLoss.Id, Is.EqualTo(next));
        Assert.That((afterLoss.LostBefore, later.LostBefore, _subscription.Lost), Is.EqualTo((2, 0, 2)));
    }

    [Test]
    public async Task Watcher_should_learn_of_a_loss_that_no_message_follows()
    {
        await PublishAsync(tooManyBytes);

        LossReport report = await _subscription.WatchLossAsync(_cluster.Token)
            .FirstAsync(static report => report.Lost > 0, _cluster.Token);

        Assert.That((report.Lost, _subscription.Lost), Is.EqualTo((1, 1)));
    }

    private async Task<RumorId> PublishAsync(int bytes) =>
        await _publisher.All.GossipAsync(s_blobs, new byte[bytes], _cluster.Token);

    private async Task<Rumor<ReadOnlyMemory<byte>>> ReadAsync() => await _subscription.FirstAsync(_cluster.Token);
}
