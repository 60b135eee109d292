namespace NodeGroups.Runtime;

/// <summary>The values of the reason tag in the metric for dropped frames. Each value's remarks tell the operator what
/// to do.</summary>
internal static class FrameDropReasons
{
    /// <summary>There was no connection to the peer. Probes and attempts to join do not count.</summary>
    /// <remarks>This is normal after a member has failed. Otherwise, see log events 1403 and 1404. Log event 1404 has
    /// the level <c>Information</c> or <c>Debug</c>.</remarks>
    public const string Unreachable = "unreachable";

    /// <summary>The peer reads too slowly, so its send queue was full.</summary>
    /// <remarks>Check the peer's load.</remarks>
    public const string SendQueueFull = "send-queue-full";

    /// <summary>Sending the frame threw an exception, usually in a custom transport.</summary>
    /// <remarks>See log event 1060.</remarks>
    public const string SendFailed = "send-failed";

    /// <summary>The peer reads so slowly that even the queue for probes and member updates was full.</summary>
    /// <remarks>Check the peer's load.</remarks>
    public const string MembershipQueueFull = "membership-queue-full";

    /// <summary>The connection broke or stalled while the frame was being written.</summary>
    /// <remarks>If the count keeps rising, check the network.</remarks>
    public const string BrokenConnection = "broken-connection";

    /// <summary>A received frame was not valid.</summary>
    /// <remarks>See log event 1410. Check which version the peer runs, and check your custom transport if you use
    /// one.</remarks>
    public const string Unreadable = "unreadable";

    /// <summary>A call from <c>GossipCallAsync</c> had no handler, or too many calls were queued.</summary>
    /// <remarks>See log event 1304. Register handlers earlier, or raise <c>HandlerQueueLimit</c>.</remarks>
    public const string Handler = "handler";

    /// <summary>The node failed to process the frame. Log event 1001 has the cause.</summary>
    /// <remarks>Follow the advice in log event 1001.</remarks>
    public const string FailedInput = "failed-input";

    /// <summary>A custom transport delivered the frame without the ID of its sender.</summary>
    /// <remarks>See log event 1070.</remarks>
    public const string NoSender = "no-sender";

    /// <summary>A wrapper of the TCP transport delivered the frame, but the sender has not proved that it has the
    /// cluster key.</summary>
    /// <remarks>See log event 1442.</remarks>
    public const string NotAdmitted = "not-admitted";

    /// <summary>The frame was meant for another node, such as a previous node at this address.</summary>
    /// <remarks>Nothing. This is normal after a restart.</remarks>
    public const string Misdirected = "misdirected";

    /// <summary>The node had no use for the message, for example because it does not know the group.</summary>
    /// <remarks>Nothing.</remarks>
    public const string Protocol = "protocol";

    /// <summary>The node was shutting down.</summary>
    /// <remarks>Nothing.</remarks>
    public const string Closed = "closed";

    /// <summary>A test network dropped the frame on purpose.</summary>
    /// <remarks>Nothing.</remarks>
    public const string Loss = "loss";
}
