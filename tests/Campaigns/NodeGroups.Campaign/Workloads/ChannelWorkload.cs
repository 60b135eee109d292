using NodeGroups.Channels;

namespace NodeGroups.Campaign;

/// <summary>The channel by which an instance sends to all others.</summary>
internal sealed class ShopChannel(Shop shop, INode node, WarningLog log) : IChannelReceiver
{
    private const int DropEvent = 1800;

    private INodeChannel? _channel;

    public DeliveryRule Rule { get; } = new(shop, node, "the channel's message");

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        log.Warned += OnWarned;
        _channel = await node.OpenChannelAsync("stock", this, cancellationToken);
    }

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

    /// <summary>A receiver that has never had an answer of a sick sender cannot know that it has the channel. If that sender
    /// stops, its own warning is the only report.</summary>
    private void OnWarned(int id, string text)
    {
        if (id != DropEvent || !shop.Ward.IsSick(node.Id) || shop.Ready.Exists(one => one.Channel == this))
        {
            return;
        }

        foreach (ShopInstance other in shop.Ready.Where(one => !one.Channel._channel!.Members.Any(member => member.Id == node.Id)))
        {
            if (text.Contains($"{other.Node.Address} in channel stock,", StringComparison.Ordinal))
            {
                other.Channel.Rule.OnGap(sender => sender == node.Id);
            }
        }
    }
}
