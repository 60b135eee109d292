using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>Counts the memory that a message allocates from its publication until two readers have it.</summary>
[NonParallelizable]
internal sealed class DeliveryAllocationTests
{
    private const int PayloadBytes = 1024;
    private const int MessagesOfRound = 4096;
    private const int Underway = 256;

    /// <summary>Some 2,700 are needed: the message is copied once at each node.</summary>
    private const int LimitBytes = 3500;

    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("test.messages");

    /// <summary>A reader gets an array for each message. A node without one keeps them all for its first.</summary>
    [Test]
    public void Unread_stream_should_allocate_a_tenth_of_its_payloads_at_most()
    {
        EarlyRumors early = new(new GossipSettings(), new FakeTimeProvider());
        byte[] payloads = [.. Enumerable.Repeat<byte[]>([190, 0, .. new byte[190]], Underway).SelectMany(static one => one)];
        ulong published = 0;
        Keep(40_000);

        long before = GC.GetAllocatedBytesForCurrentThread();
        Keep(40_000);

        Assert.That((GC.GetAllocatedBytesForCurrentThread() - before) / 40_000, Is.LessThan(19));

        void Keep(ulong count)
        {
            for (ulong end = published + count; published < end; published += Underway)
            {
                RumorMessage first = new("g", NodeId.None, published + 1, 1, RumorKind.Message, "news", default);
                early.Add(new RumorRun(first, Underway, payloads));
            }
        }
    }

    [Test]
    public async Task Stream_should_allocate_little_besides_its_payloads()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromMinutes(4));
        await using Node publisher = await Node.StartAsync(TolerantOptions.Local(), safety.Token);
        NodeOptions options = TolerantOptions.Local();
        options.Seeds.Add(publisher.Address);
        await using Node other = await Node.StartAsync(options, safety.Token);
        await publisher.All.WaitForMembersAsync(2, safety.Token);
        await using ISubscription<ReadOnlyMemory<byte>> near = publisher.All.Subscribe(s_topic);
        await using ISubscription<ReadOnlyMemory<byte>> far = other.All.Subscribe(s_topic);
        IAsyncEnumerator<Rumor<ReadOnlyMemory<byte>>>[] readers =
            [near.GetAsyncEnumerator(safety.Token), far.GetAsyncEnumerator(safety.Token)];
        byte[] payload = new byte[PayloadBytes];

        // The count falls until the code is optimized and the members retain as much as they may. No number of rounds
        // ensures that, because the runtime optimizes after a delay, which is longer on one core.
        using CancellationTokenSource warmUp = new(TimeSpan.FromMinutes(3));
        long bytes = long.MaxValue;
        while (bytes > LimitBytes && !warmUp.IsCancellationRequested)
        {
            long before = GC.GetTotalAllocatedBytes(precise: true);
            await Task.Run(PublishRoundAsync, safety.Token);
            bytes = (GC.GetTotalAllocatedBytes(precise: true) - before) / MessagesOfRound;
        }

        Assert.That(bytes, Is.LessThanOrEqualTo(LimitBytes));

        // Not in the context of the test, which allocates for each await.
        async Task PublishRoundAsync()
        {
            for (int sent = 0; sent < MessagesOfRound; sent += Underway)
            {
                for (int i = 0; i < Underway; i++)
                {
                    await publisher.All.GossipAsync(s_topic, payload, safety.Token);
                }

                foreach (IAsyncEnumerator<Rumor<ReadOnlyMemory<byte>>> reader in readers)
                {
                    for (int i = 0; i < Underway; i++)
                    {
                        await reader.MoveNextAsync();
                    }
                }
            }
        }
    }
}
