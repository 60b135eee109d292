using NodeGroups.Delivery;

namespace NodeGroups.Campaign;

/// <summary>The messages that an instance publishes and receives by gossip.</summary>
internal sealed class ShopMessages(Shop shop, INode node)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_orders = Topic.CreateBytes("orders");

    public DeliveryRule Rule { get; } = new(shop, node, "the message");

    public async Task PublishAsync(IGroup group, int size)
    {
        long number = shop.Referee.NextNumber();
        shop.Ready.ForEach(instance => instance.Messages.Rule.OnSent(node, number));
        await group.GossipAsync(s_orders, NumberedBytes.Create(number, size));
    }

    public async Task ReceiveAsync(IGroup group, CancellationToken stopping)
    {
        await using ISubscription<ReadOnlyMemory<byte>> orders = group.Subscribe(s_orders);
        await Task.WhenAll(ReadAsync(), WatchLossAsync());

        async Task ReadAsync()
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> rumor in orders.WithCancellation(stopping))
            {
                Rule.OnReceived(rumor.Origin, NumberedBytes.Read(rumor.Value.Span, shop.Referee));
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
