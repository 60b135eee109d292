using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Lets the application decide whether another node may change this one.</summary>
/// <param name="own">This node, which may do everything; none if the application decides about it, too.</param>
/// <param name="authorize">The application's answer; null for yes.</param>
/// <param name="option">The option that holds the answer.</param>
internal sealed class Permission(
    NodeId own, Func<CallContext, bool>? authorize, string option = "NodeOptions.Authorize")
{
    /// <summary>Gets a function that returns whether a caller needs no permission; null for none.</summary>
    public Func<NodeId, bool>? IsFree { get; init; }

    /// <exception cref="CallRefusedException">The application does not allow the request, or its answer
    /// failed.</exception>
    public void Demand(in CallContext call)
    {
        if (authorize is null || call.Caller == own || IsFree?.Invoke(call.Caller) == true)
        {
            return;
        }

        bool isAllowed;
        Exception? failure = null;
        try
        {
            isAllowed = authorize(call);
        }
        catch (Exception exception)
        {
            failure = exception;
            isAllowed = false;
        }

        if (!isAllowed)
        {
            throw new CallRefusedException(
                CallResult.Refused, $"The called node's {option} callback did not allow the request.", failure);
        }
    }
}
