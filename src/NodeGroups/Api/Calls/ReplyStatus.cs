namespace NodeGroups;

/// <summary>Describes how a call to one member ended.</summary>
public enum ReplyStatus
{
    /// <summary>The handler returned a result.</summary>
    Replied = 0,

    /// <summary>The member returned an error, because the handler threw an exception or did not run.</summary>
    Faulted = 1,

    /// <summary>No reply arrived in time. The handler may have run.</summary>
    TimedOut = 2,

    /// <summary>The member was unreachable or failed during the call. The handler may have run.</summary>
    Unreachable = 3,

    /// <summary>The call was cancelled because enough other members had replied. The handler may have run.</summary>
    Abandoned = 4,
}
