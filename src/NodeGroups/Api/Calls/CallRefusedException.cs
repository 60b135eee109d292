using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Thrown by the library's own handlers to fail a call with a particular <c>CallResult</c>.</summary>
/// <remarks>The caller gets only the message. An inner exception is for this node's log.</remarks>
internal sealed class CallRefusedException(CallResult result, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public CallResult Result => result;

    /// <summary>Gets whether the call was refused only because the caller is not in this node's view. This needs no
    /// warning, because a member's calls race with the updates about its join and departure.</summary>
    public bool IsCallerOutOfView { get; private init; }

    /// <summary>Creates the refusal of a call that only members may make.</summary>
    public static CallRefusedException CallerOutOfView(string message) =>
        new(CallResult.Refused, message) { IsCallerOutOfView = true };
}
