using System.Runtime.CompilerServices;

namespace NodeGroups.Tests;

/// <summary>A subscription that is disposed hands out nothing more and leaves nothing behind.</summary>
[NonParallelizable]
internal sealed class DisposedSubscriptionTests
{
    private static readonly Topic<int> s_numbers = Topic.Create("numbers", TestJson.Default.Int32);

    [Test]
    public async Task Disposed_subscriptions_should_leave_nothing_in_memory_while_their_node_runs()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        IGroup group = await node.JoinAsync("held", options, cluster.Token);
        await using ISubscription<int> stays = group.Subscribe(s_numbers);
        List<WeakReference> disposed = [];
        for (int i = 0; i < 20; i++)
        {
            disposed.Add(await UseAsync(group, s_numbers, cluster.Token));
            disposed.Add(await UseAsync(group, Topic.Create($"request.{i}", TestJson.Default.Int32), cluster.Token));
        }

        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        Assert.That(disposed.Count(one => one.IsAlive), Is.LessThan(4), "the stack may hold the latest");
    }

    [Test]
    public async Task Stream_should_end_at_once_when_its_reader_disposes_it()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        ISubscription<int> subscription = node.All.Subscribe(s_numbers);
        await PublishAsync(node.All, 100, cluster.Token);
        List<int> read = [];
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
        {
            read.Add(rumor.Value);
            await subscription.DisposeAsync();
        }

        Assert.That(read, Is.EqualTo(new[] { 0 }));
        Assert.That(await ReadToEndAsync(subscription, cluster.Token), Is.Empty, "nor does a second reader get any");
        Assert.That(subscription.Dropped, Is.Zero, "the buffer was not full");
    }

    [Test]
    public async Task Stream_should_end_at_once_when_its_token_is_cancelled_and_keep_the_rest()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        await using ISubscription<int> subscription = node.All.Subscribe(s_numbers);
        await PublishAsync(node.All, 3, cluster.Token);
        using CancellationTokenSource cancellation = new();
        List<int> read = [];
        Assert.That(
            async () =>
            {
                await foreach (Rumor<int> rumor in subscription.WithCancellation(cancellation.Token))
                {
                    read.Add(rumor.Value);
                    await cancellation.CancelAsync();
                }
            },
            Throws.InstanceOf<OperationCanceledException>());
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
        {
            read.Add(rumor.Value);
            if (read.Count == 3)
            {
                break;
            }
        }

        Assert.That(read, Is.EqualTo(new[] { 0, 1, 2 }));
    }

    [Test]
    public async Task Stream_should_end_when_it_is_disposed_while_its_reader_waits()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        ISubscription<int> subscription = node.All.Subscribe(s_numbers);
        Task<List<int>> reading = ReadToEndAsync(subscription, cluster.Token);
        Assert.That(reading.IsCompleted, Is.False);
        await subscription.DisposeAsync();
        Assert.That(await reading, Is.Empty);
    }

    [Test]
    public async Task Second_reader_should_continue_where_the_first_one_stopped()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        await using ISubscription<int> subscription = node.All.Subscribe(s_numbers);
        await PublishAsync(node.All, 3, cluster.Token);
        await foreach (Rumor<int> first in subscription.WithCancellation(cluster.Token))
        {
            Assert.That(first.Value, Is.Zero);
            break;
        }

        await foreach (Rumor<int> second in subscription.WithCancellation(cluster.Token))
        {
            Assert.That(second.Value, Is.EqualTo(1));
            break;
        }
    }

    [Test]
    public async Task What_waits_when_the_node_stops_should_still_be_read_unless_the_subscription_is_disposed()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        ISubscription<int> kept = node.All.Subscribe(s_numbers);
        ISubscription<int> disposed = node.All.Subscribe(s_numbers);
        await PublishAsync(node.All, 3, cluster.Token);
        await node.DisposeAsync();
        await disposed.DisposeAsync();
        Assert.That(await ReadToEndAsync(kept, cluster.Token), Is.EqualTo(new[] { 0, 1, 2 }));
        Assert.That(await ReadToEndAsync(disposed, cluster.Token), Is.Empty);
    }

    private static async Task PublishAsync(IGroup group, int count, CancellationToken cancellationToken)
    {
        for (int i = 0; i < count; i++)
        {
            await group.GossipAsync(s_numbers, i, cancellationToken);
        }
    }

    private static async Task<List<int>> ReadToEndAsync(
        ISubscription<int> subscription, CancellationToken cancellationToken)
    {
        List<int> read = [];
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cancellationToken))
        {
            read.Add(rumor.Value);
        }

        return read;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<WeakReference> UseAsync(
        IGroup group, Topic<int> topic, CancellationToken cancellationToken)
    {
        ISubscription<int> subscription = group.Subscribe(topic, new SubscriptionOptions { BufferLimit = 4 });
        await using (subscription)
        {
            await group.GossipAsync(topic, 1, cancellationToken);
            await foreach (Rumor<int> rumor in subscription.WithCancellation(cancellationToken))
            {
                break;
            }
        }

        return new WeakReference(subscription);
    }

    [Test]
    public async Task Reader_should_keep_its_last_message_while_it_waits()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        Topic<ReadOnlyMemory<byte>> topic = Topic.CreateBytes("test.last");
        await using Node node = await Node.StartAsync(TolerantOptions.Local(), safety.Token);
        ISubscription<ReadOnlyMemory<byte>> subscription = node.All.Subscribe(topic);
        IAsyncEnumerator<Rumor<ReadOnlyMemory<byte>>> reader = subscription.GetAsyncEnumerator(safety.Token);
        await node.All.GossipAsync(topic, new byte[1], safety.Token);
        await reader.MoveNextAsync();
        Rumor<ReadOnlyMemory<byte>> last = reader.Current;

        Task<bool> next = reader.MoveNextAsync().AsTask();

        Assert.That(reader.Current, Is.Not.Null.And.SameAs(last));
        await subscription.DisposeAsync();
        Assert.That(await next, Is.False);
    }
}
