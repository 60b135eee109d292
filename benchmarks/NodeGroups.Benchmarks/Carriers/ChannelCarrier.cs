using NodeGroups.Channels;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>A channel, on which the sender sends a copy to each member.</summary>
internal sealed class ChannelCarrier(INode node) : ICarrier, IChannelReceiver
{
    private INodeChannel? _channel;
    private Action<ReadOnlyMemory<byte>>? _receive;

    public async Task OpenAsync(int participants, Action<ReadOnlyMemory<byte>>? receive)
    {
        _receive = receive;
        await node.All.WaitForMembersAsync(participants);
        _channel = await node.OpenChannelAsync("benchmark", this);
    }

    public async ValueTask SendAsync(byte[] message)
    {
        foreach (Member member in _channel!.Members)
        {
            await _channel.SendAsync(member, message);
        }
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) => _receive?.Invoke(message);

    public void OnGap(Member sender)
    {
        // The numbers of the messages show it.
    }

    public void OnMemberLost(Member member)
    {
    }
}
