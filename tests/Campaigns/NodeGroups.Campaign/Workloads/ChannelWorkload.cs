using NodeGroups.Channels;

namespace NodeGroups.Campaign;

/// <summary>The channel by which an instance sends to all others.</summary>
internal sealed class ChannelWorkload(IServiceProvider services, WarningLog log) : Workload(services), IChannelReceiver
{
    private const int DropEvent = 1800;

    private INodeChannel? _channel;

    private DeliveryRule Rule => field ??= new DeliveryRule(Shop, Node, "the channel's message");

    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        log.Warned += OnWarned;
        _channel = await Node.OpenChannelAsync("stock", this, cancellationToken);
    }

    public override void Check() => Rule.Check();

    public override void OnKilled(NodeId killed) => Rule.OnKilled(killed);

    public override Task ServeAsync()
    {
        long number = Referee.NextNumber();
        byte[] message = NumberedBytes.Create(number, Math.Min(NumberedBytes.DrawSize(Referee.Random), 100_000));
        foreach (ChannelWorkload other in Shop.FindReady<ChannelWorkload>().Except([this]))
        {
            other.Rule.OnSent(Node, number);
        }

        return Task.WhenAll(_channel!.Recipients.Select(member => _channel.SendAsync(member, message).AsTask()));
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
        Rule.OnReceived(sender.Id, NumberedBytes.Read(message.Span, Referee));

    public void OnGap(Member sender) => Rule.OnGap(id => id == sender.Id);

    public void OnMemberLost(Member member) => OnGap(member);

    public void OnRecipientLost(Member recipient, bool hasFailed) => OnGap(recipient);

    /// <summary>A receiver that has never had an answer of a sick sender cannot know that it has the channel. If that sender
    /// stops, its own warning is the only report.</summary>
    private void OnWarned(int id, string text)
    {
        if (id != DropEvent || !Ward.IsSick(Node.Id) || Shop.Ready.Contains(Instance))
        {
            return;
        }

        foreach (ChannelWorkload other in Shop.FindReady<ChannelWorkload>().Where(one => one._channel!.Members.All(met => met.Id != Node.Id)))
        {
            if (text.Contains($"@{other.Node.Address}", StringComparison.Ordinal)
                && text.Contains("stock", StringComparison.Ordinal))
            {
                other.Rule.OnGap(sender => sender == Node.Id);
            }
        }
    }
}
