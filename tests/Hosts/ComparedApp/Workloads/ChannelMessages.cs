using NodeGroups.Channels;

namespace NodeGroups.ComparedApp;

internal sealed class ChannelMessages(ScenarioRun run, Load load) : Deliveries(run, load)
{
    private readonly Dictionary<Instance, INodeChannel> _channels = [];

    public override async Task OpenAsync(Instance instance) =>
        _channels[instance] = await instance.Node.OpenChannelAsync("stream", new Receiver(this, instance));

    protected override Task SendAsync(Instance instance, byte[] payload) =>
        Task.WhenAll(
            _channels[instance].Recipients.Select(member => _channels[instance].SendAsync(member, payload).AsTask()));

    protected override int CountReaders(Instance receiver, Instance sender) => receiver == sender ? 0 : 1;

    private sealed class Receiver(ChannelMessages workload, Instance instance) : IChannelReceiver
    {
        public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
            workload.OnReceived(instance, message.Span);

        public void OnGap(Member sender)
        {
        }

        public void OnMemberLost(Member member)
        {
        }
    }
}
