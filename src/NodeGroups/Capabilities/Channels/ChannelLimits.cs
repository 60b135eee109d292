namespace NodeGroups.Channels;

/// <summary>The size limits and timeouts of channels.</summary>
internal static class ChannelLimits
{
    public const int MessageBytes = 8 << 20;

    /// <summary>The queue limit for a stalled member: the largest message with its framing.</summary>
    public const int QueueBytes = MessageBytes + BatchBytes;

    /// <summary>The queue limit for a member that exceeds the lag limit but makes progress. It holds several of the
    /// largest messages, so that a new message does not displace a half-sent message.</summary>
    public const int LaggingQueueBytes = 4 * QueueBytes;

    /// <summary>The queue size at which senders wait for a responsive member.</summary>
    public const int BackpressureBytes = 1 << 20;

    /// <summary>The limit for sends that wait for queue space. Only senders that do not await their sends reach
    /// it.</summary>
    public const int WaitingBytes = 64 << 20;

    public const int BatchBytes = 64 << 10;

    /// <summary>The maximum number of unacknowledged batches to a member. Further messages share a batch.</summary>
    public const int StreamedBatches = 64;

    /// <summary>The maximum number of calls in flight to a member.</summary>
    public const int CallsInFlight = BackpressureBytes / BatchBytes;

    /// <summary>The maximum number of calls, from all senders, that wait for earlier batches. Each occupies a handler
    /// slot, and a blocked receiver must leave slots for other channels.</summary>
    public const int EarlyCalls = 3 * CallsInFlight;

    /// <summary>The most links to nodes outside the view that greetings can cause.</summary>
    public const int UnknownNodes = 1024;

    /// <summary>The maximum number of members that the reply to a greeting lists.</summary>
    public const int NewMembers = 32;

    /// <summary>Gets how long a streamed batch waits at most for its poll, so that many batches share one.</summary>
    public static TimeSpan PollDelay => TimeSpan.FromMilliseconds(100);

    public static TimeSpan CallTimeout => TimeSpan.FromSeconds(1);

    /// <summary>Gets how long a reply still counts after its link has stopped waiting for it.</summary>
    public static TimeSpan LateReplyTimeout => TimeSpan.FromSeconds(30);

    /// <summary>Gets the time without progress after which senders no longer wait for a member.</summary>
    public static TimeSpan StallTimeout => TimeSpan.FromSeconds(2);

    /// <summary>Gets how long opening a channel waits for the replies to its greetings.</summary>
    public static TimeSpan GreetingTimeout => TimeSpan.FromSeconds(3);

    /// <summary>Gets how long a closing channel keeps sending its queued messages.</summary>
    public static TimeSpan CloseTimeout => TimeSpan.FromSeconds(4);

    /// <summary>Gets how long the sender of a greeting counts as a member before it appears in the view.</summary>
    public static TimeSpan ArrivalTimeout => TimeSpan.FromSeconds(5);

    /// <summary>Gets how long a queue outlives its member's failure.</summary>
    public static TimeSpan AbsenceTimeout => TimeSpan.FromSeconds(60);
}
