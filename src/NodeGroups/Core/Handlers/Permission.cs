using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Runs the application's authorization callback for a call to a protected library method, which may read or
/// change this node, and refuses the call unless the callback allows it. Some callers, such as members, can be
/// exempt.</summary>
/// <param name="own">This node's ID, which exempts its own calls; the default ID to check those calls too.</param>
/// <param name="authorize">The callback; null to allow everything.</param>
/// <param name="option">The name of the option that sets the callback, for the error message.</param>
internal sealed class Permission(
    NodeId own, Func<CallContext, bool>? authorize, string option = "NodeOptions.Authorize")
{
    /// <summary>Gets a function that returns whether a caller needs no permission; null for none.</summary>
    public Func<NodeId, bool>? IsExempt { get; init; }

    /// <exception cref="CallRefusedException">The callback denied the request, or threw an exception.</exception>
    public void Demand(in CallContext call)
    {
        if (authorize is null || call.Caller == own || IsExempt?.Invoke(call.Caller) == true)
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
