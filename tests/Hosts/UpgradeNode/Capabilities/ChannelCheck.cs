using System.Text;
using System.Text.Json;
using NodeGroups.Channels;

namespace NodeGroups.UpgradeHost;

/// <summary>Streams through a channel, which stays open until the node stops.</summary>
internal sealed class ChannelCheck(INode node) : StreamCheck(node.Name), IChannelReceiver
{
    /// <summary>Every so many messages, one is too large for a single batch of the channel.</summary>
    private const int LargeEvery = 50;
    private const int LargeBytes = 100_000;

    private INodeChannel _channel = null!;

    public override async Task StartAsync() => _channel = await node.OpenChannelAsync("upgrade", this);

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
        OnReceived(JsonSerializer.Deserialize<StreamMessage>(message.Span)!);

    public void OnGap(Member sender) => Findings.RecordProblem($"The messages of {sender.Name} have a gap.");

    public void OnMemberLost(Member member)
    {
        // Members leave all the time. One that is lost too early shows by its missing messages.
    }

    protected override async Task<Func<StreamMessage, Task>> ConnectAsync(string peer, CancellationToken limit)
    {
        await WaitForAsync($"{peer} in the channel", () => _channel.Members.Any(one => one.Name == peer), limit);
        Member member = _channel.Members.Single(one => one.Name == peer);
        return message => _channel.SendAsync(member, Encode(message), CancellationToken.None).AsTask();
    }

    private static byte[] Encode(StreamMessage message)
    {
        string json = JsonSerializer.Serialize(message);
        return Encoding.UTF8.GetBytes(message.Number % LargeEvery == 1 ? json.PadLeft(LargeBytes) : json);
    }
}
