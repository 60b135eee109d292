using System.Buffers.Binary;
using NodeGroups.Channels;

namespace NodeGroups.Campaign;

/// <summary>Sends each member numbered messages of random sizes, and checks those that it gets.</summary>
internal sealed class NumberChannel(INode node, Referee referee) : IChannelReceiver
{
    private readonly Dictionary<NodeId, int> _sent = [];
    private readonly Dictionary<NodeId, int> _received = [];

    /// <summary>The members with a reported gap since their last message.</summary>
    private readonly HashSet<NodeId> _gaps = [];
    private INodeChannel? _channel;

    public int Members => _channel!.Members.Count;

    private NodeId Id => node.Id;

    public async Task OpenAsync(CancellationToken cancellationToken) =>
        _channel = await node.OpenChannelAsync("numbers", this, cancellationToken);

    public void SendSome()
    {
        // A node that was never a member may not have opened the channel yet, and a channel has no history.
        foreach (Member member in _channel!.Recipients
            .Where(member => _sent.ContainsKey(member.Id) || _channel.Members.Any(other => other.Id == member.Id)))
        {
            // A few messages span batches, and very few fill the queue.
            int bytes = referee.Random.Next(2000) switch { 0 => 8 << 20, < 40 => 100_000, _ => 8 };
            byte[] message = new byte[bytes];
            int number = _sent[member.Id] = _sent.GetValueOrDefault(member.Id) + 1;
            BinaryPrimitives.WriteInt32LittleEndian(message, number);
            BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(bytes - 4), number + bytes);
            _ = _channel.SendAsync(member, message).AsTask();
        }
    }

    /// <summary>Checks, when all is quiet, that each last message has arrived, or a gap was reported.</summary>
    public void CheckArrival(IEnumerable<NumberChannel> senders)
    {
        foreach (NumberChannel sender in senders.Where(sender => !_gaps.Contains(sender.Id)))
        {
            if (sender._sent.GetValueOrDefault(Id) != _received.GetValueOrDefault(sender.Id))
            {
                referee.Report($"{node.Name} lacks the last messages of {sender.Id.ToShortString()}, without a gap.");
            }
        }
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
    {
        int number = BinaryPrimitives.ReadInt32LittleEndian(message.Span);
        int last = _received.GetValueOrDefault(sender.Id);
        bool hadGap = _gaps.Remove(sender.Id);
        _received[sender.Id] = number;
        if (BinaryPrimitives.ReadInt32LittleEndian(message.Span[^4..]) != number + message.Length)
        {
            referee.Report($"{node.Name} has got a damaged message of {sender.Name}.");
        }
        else if (number <= last || (number > last + 1 && !hadGap))
        {
            referee.Report($"{node.Name} has got message {number} of {sender.Name} after {last}.");
        }
    }

    public void OnGap(Member sender) => _gaps.Add(sender.Id);

    public void OnMemberLost(Member member)
    {
    }
}
