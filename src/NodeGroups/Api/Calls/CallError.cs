using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The reason why a call failed.</summary>
/// <param name="Status">How the call ended; never <see cref="ReplyStatus.Replied"/>.</param>
/// <param name="Reason">The exact reason.</param>
/// <param name="Message">A description of the error, of at most 1 KiB. It comes from the called member, so do not trust
/// it. It contains no line breaks or other control characters, so it is safe to log.</param>
public sealed record CallError(ReplyStatus Status, CallResult Reason, string Message)
{
    /// <summary>Gets whether the member has no handler for the method. Any other error is more informative.</summary>
    internal bool LacksHandler => Reason is CallResult.UnknownMethod or CallResult.UnknownService;

    /// <summary>Returns a string for display.</summary>
    /// <returns>For example <c>Faulted (HandlerFailed): InvalidOperationException: no stock</c>.</returns>
    public override string ToString()
    {
        string status = Status.ToString();
        string reason = Reason.ToString();
        string outcome = status == reason ? status : $"{status} ({reason})";
        return Message.Length == 0 ? outcome : $"{outcome}: {Message}";
    }
}
