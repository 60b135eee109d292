using System.Buffers.Binary;

namespace NodeGroups.Trials;

/// <summary>A node that publishes numbered messages and marks those that it receives.</summary>
internal sealed class OverloadNode : IAsyncDisposable
{
    /// <summary>The bytes that a message needs for its publisher and its number.</summary>
    public const int SmallestMessage = 2 * sizeof(int);

    private static readonly Topic<ReadOnlyMemory<byte>> s_messages = Topic.CreateBytes("overload.messages");

    private readonly Node _node;
    private readonly IGroup _group;
    private readonly int _number;
    private readonly bool[][] _received;
    private readonly ISubscription<ReadOnlyMemory<byte>> _subscription;
    private readonly Task _reading;
    private long _count;
    private int _published;

    private OverloadNode(Node node, IGroup group, int number, int[] expected)
    {
        _node = node;
        _group = group;
        _number = number;
        _received = [.. expected.Select(count => new bool[count])];
        _subscription = group.Subscribe(s_messages);
        _reading = ReadAsync();
    }

    /// <summary>Gets how many different messages have arrived.</summary>
    public long Count => Volatile.Read(ref _count);

    public int Published => Volatile.Read(ref _published);

    public long Dropped => _subscription.Dropped;

    public NodeTotals Totals => _node.GetStatus().Totals;

    /// <summary>Starts nodes that all know each other.</summary>
    /// <param name="strategy">The strategy's name.</param>
    /// <param name="messages">How many messages each node will publish.</param>
    public static async Task<OverloadNode[]> StartAsync(string strategy, int[] messages)
    {
        GroupOptions options = new() { Strategy = GossipStrategies.FromName(strategy)! };
        List<Node> nodes = [await Node.StartAsync(new NodeOptions { Name = "n0" })];
        nodes.AddRange(await Task.WhenAll(messages.Skip(1).Select((_, i) => Node.StartAsync(
            new NodeOptions { Name = $"n{i + 1}", Seeds = { nodes[0].Address } }).AsTask())));
        IGroup[] groups = await Task.WhenAll(nodes.Select(node => node.JoinAsync("overload", options).AsTask()));
        await Task.WhenAll(groups.Select(group => group.WaitForMembersAsync(messages.Length).AsTask()));
        return [.. nodes.Select((node, i) => new OverloadNode(node, groups[i], i, messages))];
    }

    /// <summary>Publishes all messages of this node, one after another without a pause.</summary>
    public async Task PublishAsync(int bytes)
    {
        for (int i = 0; i < _received[_number].Length; i++)
        {
            byte[] message = new byte[bytes];
            BinaryPrimitives.WriteInt32LittleEndian(message, _number);
            BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(sizeof(int)), i);
            await _group.GossipAsync(s_messages, message);
            Volatile.Write(ref _published, i + 1);
        }
    }

    /// <summary>Returns how many messages of a node have not arrived.</summary>
    public int CountMissing(int publisher) => _received[publisher].Count(isReceived => !isReceived);

    /// <summary>Returns how often this node saw another one fail.</summary>
    public async Task<int> CountFailuresAsync() =>
        (await _node.GetClusterStatusAsync()).Changes.Count(change => change.Kind == MemberChangeKind.Failed);

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _reading;
    }

    private async Task ReadAsync()
    {
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in _subscription)
        {
            ReadOnlySpan<byte> message = rumor.Value.Span;
            int publisher = BinaryPrimitives.ReadInt32LittleEndian(message);
            int number = BinaryPrimitives.ReadInt32LittleEndian(message[sizeof(int)..]);
            if (!_received[publisher][number])
            {
                _received[publisher][number] = true;
                Volatile.Write(ref _count, _count + 1);
            }
        }
    }
}
