using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>A subscription holds a run with the bytes 1 to 3, and then a single message with 4.</summary>
internal sealed class InPlaceReadingTests
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("bytes");
    private static readonly RumorMessage s_first = new("g", new NodeId(1, 2), 1, 1, RumorKind.Message, "t", default);

    [Test]
    public async Task Reader_should_get_what_waits_when_the_node_has_stopped()
    {
        await using MemoryCluster cluster = new();
        Node node = (await cluster.StartManyAsync(1))[0];
        ISubscription<ReadOnlyMemory<byte>> subscription = Fill(node);
        await node.DisposeAsync();
        List<string> read = [];

        await subscription.ReadInPlaceAsync((bytes, id) => read.Add($"{id.Sequence}={bytes[0]}"), cluster.Token);

        Assert.That(read, Is.EqualTo(["1=1", "2=2", "3=3", "4=4"]));
    }

    [Test]
    public async Task Later_messages_should_stay_when_the_reading_ends([Values] bool throws)
    {
        await using MemoryCluster cluster = new();
        Node node = (await cluster.StartManyAsync(1))[0];
        ISubscription<ReadOnlyMemory<byte>> subscription = Fill(node);
        await node.DisposeAsync();
        using CancellationTokenSource stop = new();

        Task reading = subscription.ReadInPlaceAsync((_, _) => End(), stop.Token);

        Assert.That(
            () => reading, throws ? Throws.TypeOf<FormatException>() : Throws.InstanceOf<OperationCanceledException>());
        Assert.That(
            await subscription.Select(static rumor => rumor.Value.Span[0]).ToArrayAsync(cluster.Token),
            Is.EqualTo([2, 3, 4]));

        void End() => (throws ? throw new FormatException() : stop).Cancel();
    }

    [Test]
    public async Task Caller_should_continue_while_the_handler_works()
    {
        await using MemoryCluster cluster = new();
        Node node = (await cluster.StartManyAsync(1))[0];
        ISubscription<ReadOnlyMemory<byte>> subscription = Fill(node);
        await node.DisposeAsync();
        using ManualResetEventSlim release = new();

        Task reading = subscription.ReadInPlaceAsync((_, _) => release.Wait(cluster.Token), cluster.Token);

        Assert.That(reading.IsCompleted, Is.False);
        release.Set();
        await reading;
    }

    [Test]
    public async Task Drops_before_messages_read_in_place_should_not_be_reported_later()
    {
        await using MemoryCluster cluster = new();
        Node node = (await cluster.StartManyAsync(1))[0];
        ISubscription<ReadOnlyMemory<byte>> subscription = Fill(node, new SubscriptionOptions { BufferLimit = 3 });
        using CancellationTokenSource stop = new();

        await subscription.ReadInPlaceAsync((_, _) => stop.Cancel(), stop.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Rumor<ReadOnlyMemory<byte>> next = await subscription.FirstAsync(cluster.Token);
        Assert.That((subscription.Dropped, next.Id.Sequence, next.DroppedBefore), Is.EqualTo((1, 3, 0)));
    }

    [Test]
    public async Task Disposing_should_discard_the_rest_of_a_run()
    {
        await using MemoryCluster cluster = new();
        ISubscription<ReadOnlyMemory<byte>> subscription = Fill((await cluster.StartManyAsync(1))[0]);
        List<Task> disposals = [];

        await subscription.ReadInPlaceAsync(
            (_, _) => disposals.Add(subscription.DisposeAsync().AsTask()), cluster.Token);

        Assert.That(disposals, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Subscription_of_an_application_should_be_enumerated()
    {
        List<string> read = [];

        await new Fake().ReadInPlaceAsync((bytes, id) => read.Add($"{id.Sequence}={bytes[0]}"));

        Assert.That(read, Is.EqualTo(["1=9"]));
    }

    private static ISubscription<ReadOnlyMemory<byte>> Fill(Node node, SubscriptionOptions? options = null)
    {
        ISubscription<ReadOnlyMemory<byte>> subscription = node.All.Subscribe(s_topic, options);
        RunQueue.Link? link = null;
        BufferedRun run = new(new RumorRun(s_first, 3, new byte[] { 1, 0, 1, 1, 0, 2, 1, 0, 3 }));
        ((Subscription)subscription).Offer(run, ref link);
        ((Subscription)subscription).Offer(s_first with { Sequence = 4, Payload = new byte[] { 4 } });
        return subscription;
    }

    private sealed class Fake : ISubscription<ReadOnlyMemory<byte>>
    {
        public Topic<ReadOnlyMemory<byte>> Topic => s_topic;

        public long Dropped => 0;

        public long Unreadable => 0;

        public IAsyncEnumerator<Rumor<ReadOnlyMemory<byte>>> GetAsyncEnumerator(CancellationToken cancellationToken) =>
            AsyncEnumerable.Repeat(new Rumor<ReadOnlyMemory<byte>>(new byte[] { 9 }, s_first.Id, 1), 1)
                .GetAsyncEnumerator(cancellationToken);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
