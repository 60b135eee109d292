using System.Collections.Concurrent;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Tests gossip by sending a message to all members, which acknowledge it by a direct call. Of more than 200
/// receivers, only a random sample acknowledges it. Thread-safe.</summary>
internal sealed class TestMessages(NodeContext context)
{
    /// <summary>The target number of acknowledgements. In a larger cluster, members acknowledge at random: with 1,000
    /// members, each has a probability of 0.2.</summary>
    private const int AckLimit = 200;

    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_ackTimeout = TimeSpan.FromSeconds(5);
    private static readonly CallOptions s_options = new() { Timeout = s_ackTimeout };

    private readonly TimeProvider _time = context.Options.TimeProvider;
    private readonly ConcurrentDictionary<long, PendingTest> _running = new();
    private readonly RateLimit _sent = new(context.Options.TimeProvider, limit: 1, s_second);
    private readonly RateLimit _ackLimit = new(context.Options.TimeProvider, limit: 10, s_second);
    private long _latest;

    /// <summary>Sends a message and waits up to five seconds for all members to acknowledge it.</summary>
    /// <exception cref="CallRefusedException">The last message was sent less than a second ago.</exception>
    public async ValueTask<TestMessageResult> SendAsync(CancellationToken cancellationToken)
    {
        if (!_sent.TryAcquire())
        {
            throw new CallRefusedException(CallResult.Busy, "A node can send at most one test message per second.");
        }

        Member[] members = [.. context.Node.All.View.Members.Where(member => member.Id != context.Id)];
        double share = Math.Min(1, (double)AckLimit / Math.Max(1, members.Length));
        long number = Interlocked.Increment(ref _latest);
        PendingTest collection = new(_time.GetTimestamp(), [.. members.Select(static member => member.Id)]);
        _running[number] = collection;
        try
        {
            if (members.Length > 0)
            {
                await context.Node.All.GossipCallAsync(
                    ClusterMethods.Arrived, new TestMessage(number, share), cancellationToken).ConfigureAwait(false);
                await collection.All.Task.WaitAsync(s_ackTimeout, _time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        finally
        {
            _running.TryRemove(number, out _);
        }

        ILookup<bool, Member> acked = members.ToLookup(member => collection.Acks.ContainsKey(member.Id));
        return new TestMessageResult(
            context.Id,
            members.Length,
            IsSample: share < 1,
            [
                .. acked[true]
                    .Select(member => (Member: member, Receipt: collection.Acks[member.Id]))
                    .OrderBy(static one => one.Receipt.Delay)
                    .Select(static one => new TestMessageReceipt(
                        one.Member.Id, one.Member.Name, one.Receipt.Hops, one.Receipt.Delay)),
            ],
            share < 1
                ? []
                : [.. acked[false].Select(static member => new TestMessageMissing(member.Id, member.Name))]);
    }

    /// <summary>Acknowledges another node's test message.</summary>
    public async ValueTask<bool> AcknowledgeAsync(
        TestMessage message, CallContext call, CancellationToken cancellationToken)
    {
        if (call.Caller == context.Id || call.CallerAddress == default || !_ackLimit.TryAcquire()
            || context.Runtime.Random.NextDouble() >= message.Share)
        {
            return false;
        }

        Peer sender = new(call.Caller, call.CallerAddress);
        return await context.CallAsync(
            sender, ClusterMethods.Acknowledged, new TestAck(message.Number, call.Hops), s_options, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Records another node's acknowledgement.</summary>
    public bool RecordAck(TestAck ack, in CallContext call)
    {
        if (!_running.TryGetValue(ack.Number, out PendingTest? collection)
            || !collection.Members.Contains(call.Caller)
            || !collection.Acks.TryAdd(call.Caller, (ack.Hops, _time.GetElapsedTime(collection.Start))))
        {
            return false;
        }

        if (collection.Acks.Count >= collection.Members.Count)
        {
            collection.All.TrySetResult();
        }

        return true;
    }

    /// <summary>The acknowledgements received for one test message.</summary>
    private sealed record PendingTest(long Start, HashSet<NodeId> Members)
    {
        public ConcurrentDictionary<NodeId, (int Hops, TimeSpan Delay)> Acks { get; } = new();

        public TaskCompletionSource All { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The message that a node sends to all members to test gossip.</summary>
/// <param name="Number">Tells the messages of a sender apart.</param>
/// <param name="Share">The probability that a receiver acknowledges the message.</param>
internal sealed record TestMessage(long Number, double Share);

/// <summary>A member's acknowledgement of a gossip test message.</summary>
/// <param name="Number">The message's number.</param>
/// <param name="Hops">How many hops it made.</param>
internal sealed record TestAck(long Number, int Hops);
