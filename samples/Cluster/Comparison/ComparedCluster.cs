using System.Buffers.Binary;
using System.Collections.Concurrent;
using Cluster.Links;
using NodeGroups;

namespace Cluster.Comparison;

/// <summary>
/// The cluster for comparing direct calls with gossip. Its nodes have default settings and a limited upload, and the
/// first node sends all messages.
/// </summary>
/// <remarks>
/// A message is timed until it reaches its last member, so replies and acknowledgements do not count.
/// </remarks>
internal sealed class ComparedCluster(int megabits) : IAsyncDisposable
{
    /// <summary>How long a message has to reach a member, in either way.</summary>
    public static readonly TimeSpan DeliveryLimit = TimeSpan.FromSeconds(4);

    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("message");
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_method = RpcMethod.CreateBytes("message");

    private readonly BreakableLinks _links = new(new LimitedTransport.Factory(megabits * 1_000_000L / 8));
    private readonly ConcurrentDictionary<int, Arrivals> _arrivals = new();
    private readonly List<Node> _nodes = [];
    private readonly List<Task> _readers = [];
    private int _lastNumber;

    private Node Sender => _nodes[0];

    public async Task StartAsync(int count, CancellationToken cancellationToken)
    {
        for (int member = 0; member < count; member++)
        {
            // A cluster key in the environment would change the results.
            NodeOptions options = new()
            {
                Name = $"node-{member}",
                TransportFactory = _links,
                Security = ClusterSecurity.InsecurePlainText(),
            };
            if (member > 0)
            {
                options.Seeds.Add(Sender.Address);
            }

            _nodes.Add(await Node.StartAsync(options, cancellationToken));
            Listen(member);
        }

        await Task.WhenAll(_nodes.Select(node => node.All.WaitForMembersAsync(count, cancellationToken).AsTask()));
    }

    /// <summary>Breaks the links between the sender and some members. All other links still work.</summary>
    public void BreakLinks(int count)
    {
        foreach (Node node in _nodes.TakeLast(count))
        {
            _links.Break(Sender.Address, node.Address);
        }
    }

    /// <summary>Sends a message by calling every member.</summary>
    public async Task<Outcome> SendToEveryMemberAsync(int bytes, CancellationToken cancellationToken)
    {
        (byte[] message, Arrivals arrivals) = CreateMessage(bytes);
        CallOptions options = new() { Timeout = DeliveryLimit };
        GroupReply<ReadOnlyMemory<byte>> replies =
            await Sender.All.CallAllAsync(s_method, message, options, cancellationToken);
        return arrivals.ToOutcome(copies: replies.Count(reply => reply.Member.Id != Sender.Id));
    }

    public async Task<Outcome> GossipAsync(int bytes, CancellationToken cancellationToken)
    {
        long[] before = CountCopies();
        (byte[] message, Arrivals arrivals) = CreateMessage(bytes);
        await Sender.All.GossipAsync(s_topic, message, cancellationToken);
        await arrivals.Everywhere.WaitAsync(DeliveryLimit, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return arrivals.ToOutcome(copies: (int)CountCopies().Zip(before, static (now, then) => now - then).Max());
    }

    public async ValueTask DisposeAsync()
    {
        _links.MendAll();
        await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
        await Task.WhenAll(_readers);
    }

    private long[] CountCopies() => [.. _nodes.Select(static node => node.GetStatus().Totals.PayloadsSent)];

    private (byte[] Message, Arrivals Arrivals) CreateMessage(int bytes)
    {
        byte[] message = new byte[bytes];
        int number = ++_lastNumber;
        BinaryPrimitives.WriteInt32LittleEndian(message, number);
        return (message, _arrivals[number] = new Arrivals(_nodes.Count));
    }

    private void Listen(int member)
    {
        _nodes[member].Handle(s_method, (message, _, _) =>
        {
            Record(message);
            return ValueTask.FromResult(ReadOnlyMemory<byte>.Empty);
        });
        _readers.Add(ReadAsync(_nodes[member].All.Subscribe(s_topic)));

        async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription)
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> rumor in subscription)
            {
                Record(rumor.Value);
            }
        }

        void Record(ReadOnlyMemory<byte> message) =>
            _arrivals[BinaryPrimitives.ReadInt32LittleEndian(message.Span)].Record(member);
    }
}
