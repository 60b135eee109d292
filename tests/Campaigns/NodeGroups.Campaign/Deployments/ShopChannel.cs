using NodeGroups.Channels;

namespace NodeGroups.Campaign;

/// <summary>The channel by which an instance sends to all others.</summary>
internal sealed class ShopChannel(Shop shop, INode node) : IChannelReceiver
{
    private INodeChannel? _channel;

    public DeliveryRule Rule { get; } = new(shop, node, "the channel's message");

    public async Task OpenAsync(CancellationToken cancellationToken) =>
        _channel = await node.OpenChannelAsync("stock", this, cancellationToken);

    public Task SendAsync()
    {
        long number = shop.Referee.NextNumber();
        byte[] message = NumberedBytes.Create(number, Math.Min(NumberedBytes.DrawSize(shop.Referee.Random), 100_000));
        foreach (ShopInstance other in shop.Ready.Where(instance => instance.Channel != this))
        {
            other.Channel.Rule.OnSent(node, number);
        }

        return Task.WhenAll(_channel!.Recipients.Select(member => _channel.SendAsync(member, message).AsTask()));
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
        Rule.OnReceived(sender.Id, NumberedBytes.Read(message.Span, shop.Referee));

    public void OnGap(Member sender) => Rule.OnGap(id => id == sender.Id);

    public void OnMemberLost(Member member) => OnGap(member);
}
