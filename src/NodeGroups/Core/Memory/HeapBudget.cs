using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Divides a small heap among the parts of a node whose limits have their default values. A share is null if only
/// the part's own limits apply. Thread-safe.</summary>
/// <remarks>The shares overlap, because the parts hold the same arrays for the latest messages.</remarks>
/// <param name="heap">The most bytes that the heap can take.</param>
/// <param name="options">The node's options.</param>
/// <param name="logger">The log of the node.</param>
internal sealed class HeapBudget(long heap, NodeOptions options, ILogger logger)
{
    /// <summary>The heap whose share for large messages is their default limit.</summary>
    private const long LargeHeap = 2L << 30;

    private static readonly GossipSettings s_gossip = new();
    private static readonly TransportLimits s_transport = new();
    private bool _hasWarned;

    public long? Retention =>
        options.Gossip.RetainedBytesLimit == s_gossip.RetainedBytesLimit && options.Gossip.RetainedRumorsLimit <= s_gossip.RetainedRumorsLimit
            ? Divide(heap, 8)
            : null;

    public long? LargeMessages => options.Gossip.Large.BytesLimit == s_gossip.Large.BytesLimit ? Divide(heap, 8) : null;

    /// <summary>Gets the share of unread messages. It is large, because nobody can fetch what it drops.</summary>
    public long? Subscriptions => Divide(heap, 4);

    public long? WaitingCalls => options.HandlerQueueLimit == NodeOptions.UsualHandlerQueueLimit ? Divide(heap, 8) : null;

    /// <summary>Gets the share of the payloads of gossip that wait for room in send queues. Repair replaces further
    /// ones.</summary>
    public long? WaitingFrames => HasDefaultSendQueues ? Divide(heap, 16) : null;

    /// <summary>Gets the share of the requests and replies that wait there. Nothing replaces them, and a burst for a
    /// peer that reads is soon gone, so they get what the distributed cache leaves of half of the heap.</summary>
    /// <remarks>The garbage collector needs a third of the heap free to replace large arrays quickly, and the queues of
    /// frozen peers are full, too. That limits the share to three eighths.</remarks>
    public long? WaitingCallFrames => HasDefaultSendQueues && Divide(heap, 8) is { } eighth
        ? Math.Clamp((4 * eighth) - CacheBytes, LeastWaitingCallFrames, 3 * eighth)
        : null;

    /// <summary>Gets the part of that share which calls have even in a heap that is nearly full.</summary>
    public long LeastWaitingCallFrames => heap / 8;

    /// <summary>Gets the most bytes of calls that may wait for one peer, once they are many.</summary>
    public long BacklogOfPeer => Math.Min(256 << 20, heap / 8 * 3);

    /// <summary>Gets or sets the limit of the node's distributed cache; 0 if it has none.</summary>
    public long CacheBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Gets the share of the arguments of calls that the loop has not turned into frames yet.</summary>
    public long? PostedArguments => Divide(heap, 64);

    /// <summary>Gets the share of the channels' queues for members that senders do not wait for.</summary>
    public EqualShares? Channels { get; } = Divide(heap, 8) is { } bytes ? new EqualShares(bytes) : null;

    private bool HasDefaultSendQueues => options.Transport.SendQueueBytes == s_transport.SendQueueBytes;

    /// <summary>Shortens the queues of a transport.</summary>
    public static TransportLimits Fit(TransportLimits limits, long heap)
    {
        if (limits.SendQueueBytes == s_transport.SendQueueBytes && heap / 96 < limits.SendQueueBytes)
        {
            limits = limits with { BulkLaneBytes = (int)(heap / 96) };
        }

        if (limits.ReceiveQueueBytes == s_transport.ReceiveQueueBytes && heap / 16 < limits.ReceiveQueueBytes)
        {
            limits = limits with { ReceiveQueueBytes = Math.Max(limits.FrameBytes, (int)(heap / 16)) };
        }

        return limits;
    }

    /// <summary>Returns whether so much is in use, also by the application, that allocations may soon fail.</summary>
    public bool IsNearlyFull(long liveBytes) => liveBytes > heap / 10 * 7;

    /// <summary>Records that a part keeps less than its own limits allow, and logs that the first time.</summary>
    public void OnExceeded()
    {
        if (!Volatile.Read(ref _hasWarned) && !Interlocked.Exchange(ref _hasWarned, true))
        {
            NodeLog.SmallHeap(logger, heap >> 20);
        }
    }

    private static long? Divide(long heap, int parts) => heap < LargeHeap ? heap / parts : null;
}
