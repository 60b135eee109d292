using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Thrown by the library's own handlers to end a call with a particular result.</summary>
/// <remarks>The caller gets only the message. An inner exception is for this node's log.</remarks>
internal sealed class CallRefusedException(CallResult result, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public CallResult Result => result;

    /// <summary>Gets whether the cause is only that the caller is not in view. That is no reason for a warning, because
    /// a member's own calls cross with the news of its join and of its departure.</summary>
    public bool IsCallerOutOfView { get; private init; }

    /// <summary>Creates the refusal of a call that only members may make.</summary>
    public static CallRefusedException CallerOutOfView(string message) =>
        new(CallResult.Refused, message) { IsCallerOutOfView = true };
}
