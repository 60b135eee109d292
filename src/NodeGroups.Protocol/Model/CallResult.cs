namespace NodeGroups.Protocol;

/// <summary>The outcome of a call to one member.</summary>
public enum CallResult
{
    /// <summary>The handler returned a value.</summary>
    Replied = 0,

    /// <summary>The handler threw an exception.</summary>
    HandlerFailed = 1,

    /// <summary>The member has no handler for the method.</summary>
    UnknownMethod = 2,

    /// <summary>The argument could not be deserialized to the handler's type.</summary>
    BadArgument = 3,

    /// <summary>The member is already handling its maximum number of calls.</summary>
    Busy = 4,

    /// <summary>The member is shutting down and accepts no new calls.</summary>
    Stopping = 5,

    /// <summary>The member does not know the group that the call was sent to.</summary>
    UnknownGroup = 6,

    /// <summary>The member does not permit this caller or this operation.</summary>
    Refused = 7,

    /// <summary>The member has no handler whose name starts with the service name, or the service is not in the
    /// member's catalogue.</summary>
    UnknownService = 8,

    /// <summary>The member never created this remote callback, or no longer remembers it.</summary>
    CallbackUnknown = 9,

    /// <summary>The lease of the remote callback has expired.</summary>
    CallbackExpired = 10,

    /// <summary>The owner has revoked the remote callback.</summary>
    CallbackRevoked = 11,

    /// <summary>No reply arrived in time. The handler may have run.</summary>
    TimedOut = 100,

    /// <summary>The member could not be reached, or failed during the call. The handler may have run.</summary>
    Unreachable = 101,

    /// <summary>The caller cancelled the call. The handler may have run.</summary>
    Cancelled = 102,
}
