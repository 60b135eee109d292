using System.Buffers.Binary;
using System.Diagnostics;
using NodeGroups.Delivery;

namespace NodeGroups.Experiments;

/// <summary>A member in the experiment <c>streams</c>: publishes numbered messages, and counts arrivals.</summary>
internal sealed class StreamNode
{
    public const string StartAction = "stream-node";

    /// <summary>The bytes that a message needs for its publisher and its number.</summary>
    public const int SmallestMessage = 2 * sizeof(int);

    private static readonly Topic<ReadOnlyMemory<byte>> Messages = Topic.CreateBytes("streams.messages");
    private readonly ISubscription<ReadOnlyMemory<byte>> _subscription;
    private long _received;
    private long _outOfOrder;
    private long _lastArrival;
    private int _published;
    private volatile MessageStamps? _publications;
    private volatile MessageStamps? _arrivals;

    private StreamNode(INode node, IGroup group)
    {
        Node = node;
        Group = group;
        _subscription = group.Subscribe(Messages);
    }

    /// <summary>Gets the method that returns how many messages a member has received.</summary>
    public static RpcMethod<int, long> Count { get; } = RpcMethod.Create<int, long>("streams.count");

    /// <summary>Gets the method that calls <see cref="StartSampling"/>.</summary>
    public static RpcMethod<int, bool> Sample { get; } = RpcMethod.Create<int, bool>("streams.sample");

    /// <summary>Gets the method that calls <see cref="CopyArrivals"/>.</summary>
    public static RpcMethod<int, Dictionary<int, long>> Arrivals { get; } =
        RpcMethod.Create<int, Dictionary<int, long>>("streams.arrivals");

    public INode Node { get; }

    public IGroup Group { get; }

    public int Published => Volatile.Read(ref _published);

    public long Received => Volatile.Read(ref _received);

    /// <summary>Gets how many messages came after a later one of their publisher.</summary>
    public long OutOfOrder => Volatile.Read(ref _outOfOrder);

    /// <summary>Gets the time stamp of the last message.</summary>
    public long LastArrival => Volatile.Read(ref _lastArrival);

    /// <summary>Gets how many messages the node counts as lost, or its subscription as dropped.</summary>
    public long Lost => Node.GetStatus().Totals.RumorsLost + _subscription.Dropped;

    /// <summary>Gets the longest time that one publication took.</summary>
    public TimeSpan LongestWait { get; private set; }

    public static async Task<StreamNode> JoinAsync(
        INode node, string strategy, MessageOrder order, CancellationToken cancellationToken)
    {
        GroupOptions options = new() { Strategy = GossipStrategies.FromName(strategy)!, Order = order };
        StreamNode member = new(node, await node.JoinAsync("streams", options, cancellationToken));
        _ = member.ReadAsync();
        node.Handle(Count, (_, _, _) => ValueTask.FromResult(member.Received));
        node.Handle(Arrivals, (_, _, _) => ValueTask.FromResult(member.CopyArrivals()));
        node.Handle(Sample, (step, _, _) =>
        {
            member.StartSampling(step);
            return ValueTask.FromResult(true);
        });
        return member;
    }

    /// <summary>Publishes at a rate until the time is over. What it is behind by then stays unpublished.</summary>
    public async Task OfferAsync(int publisher, double rate, int bytes, TimeSpan duration)
    {
        long start = Stopwatch.GetTimestamp();
        using CancellationTokenSource limit = new(duration + StreamLoad.Patience);
        try
        {
            for (int sent = 0; Stopwatch.GetElapsedTime(start) < duration;)
            {
                if (sent < Stopwatch.GetElapsedTime(start).TotalSeconds * rate)
                {
                    await PublishAsync(publisher, bytes, limit.Token);
                    sent++;
                }
                else
                {
                    TimeSpan next = TimeSpan.FromSeconds(Math.Min(sent / rate, duration.TotalSeconds));
                    double pause = (next - Stopwatch.GetElapsedTime(start)).TotalMilliseconds;
                    await Task.Delay(Math.Max(1, (int)pause));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // A publication that never ends shows as the longest wait.
        }
    }

    public async Task PublishAsync(int publisher, int bytes, CancellationToken cancellationToken)
    {
        byte[] message = new byte[bytes];
        BinaryPrimitives.WriteInt32LittleEndian(message, publisher);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(sizeof(int)), _published);
        _publications?.Record(_published);
        long start = Stopwatch.GetTimestamp();
        try
        {
            await Group.GossipAsync(Messages, message, cancellationToken);
            Interlocked.Increment(ref _published);
        }
        finally
        {
            TimeSpan wait = Stopwatch.GetElapsedTime(start);
            LongestWait = wait > LongestWait ? wait : LongestWait;
        }
    }

    /// <summary>Forgets the waits so far, which belong to the warm-up.</summary>
    public void ForgetWaits() => LongestWait = TimeSpan.Zero;

    /// <summary>Records the times of one message in <paramref name="step"/>. Only one member may publish.</summary>
    public void StartSampling(int step)
    {
        _publications = new MessageStamps(step);
        _arrivals = new MessageStamps(step);
    }

    /// <summary>Returns when the sampled messages were published, by their numbers.</summary>
    public Dictionary<int, long> CopyPublications() => _publications?.Copy() ?? [];

    /// <summary>Returns when the sampled messages arrived, by their numbers.</summary>
    public Dictionary<int, long> CopyArrivals() => _arrivals?.Copy() ?? [];

    private async Task ReadAsync()
    {
        Dictionary<int, int> highest = [];
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in _subscription)
        {
            int publisher = BinaryPrimitives.ReadInt32LittleEndian(rumor.Value.Span);
            int number = BinaryPrimitives.ReadInt32LittleEndian(rumor.Value.Span[sizeof(int)..]);
            _arrivals?.Record(number);
            if (number < highest.GetValueOrDefault(publisher))
            {
                Volatile.Write(ref _outOfOrder, _outOfOrder + 1);
            }
            else
            {
                highest[publisher] = number;
            }

            Volatile.Write(ref _lastArrival, Stopwatch.GetTimestamp());
            Volatile.Write(ref _received, _received + 1);
        }
    }
}
