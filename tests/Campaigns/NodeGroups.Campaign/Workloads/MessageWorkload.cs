using NodeGroups.Delivery;

namespace NodeGroups.Campaign;

/// <summary>Publishes small and large messages. Each arrives at every instance that is ready, by the <see cref="DeliveryRule"/>.</summary>
internal sealed class MessageWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_orders = Topic.CreateBytes("orders");

    /// <summary>The retention of messages. If all members that had a message have left, its loss is reported after this
    /// time.</summary>
    private static readonly TimeSpan s_gapTimeout = TimeSpan.FromMinutes(1);

    private bool AwaitsGapReports => Ward.WasDeserted && Ward.HasRecovered;

    private DeliveryRule Rule => field ??= new DeliveryRule(Shop, Node, "the message");

    public static async Task PublishAsync(Shop shop, INode node, IGroup group, int size)
    {
        long number = shop.Referee.NextNumber();
        Array.ForEach(shop.FindReady<MessageWorkload>(), receiver => receiver.Rule.OnSent(node, number));
        try
        {
            await group.GossipAsync(s_orders, NumberedBytes.Create(number, size));
        }
        catch (ObjectDisposedException) when (shop.Ward.HasSilentVictim)
        {
            // In a small heap, a large message can wait for a stalled member until the shutdown ends.
            Array.ForEach(shop.FindReady<MessageWorkload>(), receiver => receiver.Rule.OnRefused(number));
            throw;
        }
    }

    public override Task ServeAsync() => PublishAsync(Shop, Node, Instance.Group, NumberedBytes.DrawSize(Referee.Random));

    /// <summary>Publishes a burst, and sometimes a large message. During a stop, the burst often exceeds what flow control
    /// admits without receipts.</summary>
    public override async Task FollowUpAsync()
    {
        int size = Referee.Choose([200, 1000, 8000]);
        for (int left = Instance.IsReady ? Referee.Random.Next(1, 10) : Referee.Choose([10, 200]); left > 0 && !Instance.IsOutOfTime; left--)
        {
            bool isLarge = left == 1 && Referee.Random.Next(3) == 0;
            await PublishAsync(Shop, Node, Instance.Group, isLarge ? 100_000 : size);
        }
    }

    public override void Check()
    {
        if (!AwaitsGapReports)
        {
            Rule.Check();
        }
    }

    public override async Task CheckAllAsync()
    {
        if (AwaitsGapReports)
        {
            await Referee.Cluster.DelayAsync(s_gapTimeout);
            Array.ForEach(Shop.FindReady<MessageWorkload>(), static receiver => receiver.Rule.Check());
        }
    }

    public override void OnKilled(NodeId killed) => Rule.OnKilled(killed);

    public override async Task RunAsync(CancellationToken stopping)
    {
        await using ISubscription<ReadOnlyMemory<byte>> orders = Instance.Group.Subscribe(s_orders);
        await Task.WhenAll(ReadAsync(), WatchLossAsync());

        async Task ReadAsync()
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> rumor in orders.WithCancellation(stopping))
            {
                Rule.OnReceived(rumor.Origin, NumberedBytes.Read(rumor.Value.Span, Referee));
            }
        }

        async Task WatchLossAsync()
        {
            await foreach (LossReport report in orders.WatchLossAsync(stopping))
            {
                Rule.OnLossCounted(report.Lost + report.Dropped);
                Rule.OnGap(_ => report.MayHaveLostMore);
            }
        }
    }
}
