namespace NodeGroups.Channels;

/// <summary>The sizes and times that govern channels.</summary>
internal static class ChannelLimits
{
    public const int MessageBytes = 8 << 20;

    /// <summary>The most that waits for a member that confirms nothing: the largest message with its framing.</summary>
    public const int QueueBytes = MessageBytes + BatchBytes;

    /// <summary>The most that waits for a member that is left behind but makes progress. It holds several of the
    /// largest messages, so that one does not displace another that is half sent.</summary>
    public const int LaggingQueueBytes = 4 * QueueBytes;

    /// <summary>The backlog of a confirming member from which senders wait.</summary>
    public const int PacingBytes = 1 << 20;

    /// <summary>The most that waits for room. Only senders that do not await their sends pile up so much.</summary>
    public const int WaitingBytes = 64 << 20;

    public const int BatchBytes = 64 << 10;

    /// <summary>The most batches that are on their way to a member.</summary>
    public const int BatchesUnderway = PacingBytes / BatchBytes;

    /// <summary>The most batches of all senders that wait for their turn. Each holds the place of a handler, and a
    /// blocked receiver must leave some to other channels.</summary>
    public const int EarlyBatches = 3 * BatchesUnderway;

    /// <summary>The most links to nodes outside the view that greetings can cause.</summary>
    public const int UnknownNodes = 1024;

    /// <summary>The most members that the answer to a greeting names.</summary>
    public const int NewMembers = 32;

    public static TimeSpan Call => TimeSpan.FromSeconds(1);

    /// <summary>Gets the time without progress after which senders no longer wait for a member.</summary>
    public static TimeSpan Stall => TimeSpan.FromSeconds(2);

    /// <summary>Gets how long opening waits for the answers to its greetings.</summary>
    public static TimeSpan Greeting => TimeSpan.FromSeconds(3);

    /// <summary>Gets how long closing sends what is queued.</summary>
    public static TimeSpan HandOver => TimeSpan.FromSeconds(4);

    /// <summary>Gets how long a node that has greeted counts as a member although the view lacks it.</summary>
    public static TimeSpan Arrival => TimeSpan.FromSeconds(5);

    /// <summary>Gets how long a queue outlives its member's failure.</summary>
    public static TimeSpan Absence => TimeSpan.FromSeconds(60);
}
