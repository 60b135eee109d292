using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Divides a heap of less than 2 GiB among a node's buffers and queues, whose default limits could exhaust it.
/// Thread-safe.</summary>
/// <remarks>Each component gets a share, which is a limit in bytes. The shares overlap, because components reference
/// the same arrays for the latest messages. A share is null if the heap is larger, or if the application has changed
/// the component's own limits. Only those limits apply then.</remarks>
internal sealed class HeapBudget(long heap, NodeOptions options, ILogger logger)
{
    /// <summary>The heap size from which no shares apply. An eighth of it equals the default limit for large
    /// messages.</summary>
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

    public long? HandlerQueue => options.HandlerQueueLimit == NodeOptions.UsualHandlerQueueLimit ? Divide(heap, 8) : null;

    /// <summary>Gets the share of gossip payloads that wait for full send queues. Repair replaces dropped
    /// payloads.</summary>
    public long? WaitingFrames => HasDefaultSendQueues ? Divide(heap, 16) : null;

    /// <summary>Gets the share of requests and replies that wait for full send queues. Nothing replaces them, and a
    /// burst to a healthy peer drains quickly, so they get half of the heap minus the distributed cache's
    /// limit.</summary>
    /// <remarks>The garbage collector needs a third of the heap free to replace large arrays quickly, and the queues of
    /// frozen peers are full, too. That limits the share to three eighths.</remarks>
    public long? WaitingCallFrames => HasDefaultSendQueues && Divide(heap, 8) is { } eighth
        ? Math.Clamp((4 * eighth) - CacheBytes, MinWaitingCallFrames, 3 * eighth)
        : null;

    /// <summary>Gets the minimum of <see cref="WaitingCallFrames"/>, which applies even if the heap is nearly
    /// full.</summary>
    public long MinWaitingCallFrames => heap / 8;

    /// <summary>Gets the byte limit for a long backlog of calls to one peer.</summary>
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

    /// <summary>Gets the share of the channels' batches that wait for their receivers. It also applies to a large heap,
    /// and senders repeat what it drops.</summary>
    public EqualShares UnreadBatches { get; } = new(Math.Min(heap, LargeHeap) / 32);

    private bool HasDefaultSendQueues => options.Transport.SendQueueBytes == s_transport.SendQueueBytes;

    /// <summary>Reduces a transport's default queue sizes to fit the heap.</summary>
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

    /// <summary>Logs, once, that the small heap makes a component keep less than its own limits allow.</summary>
    public void OnExceeded()
    {
        if (!Volatile.Read(ref _hasWarned) && !Interlocked.Exchange(ref _hasWarned, true))
        {
            NodeLog.SmallHeap(logger, heap >> 20);
        }
    }

    private static long? Divide(long heap, int parts) => heap < LargeHeap ? heap / parts : null;
}
