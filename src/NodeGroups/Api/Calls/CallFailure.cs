using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The error of a call, with the further facts that its <see cref="CallFailedException"/> shows.</summary>
/// <remarks>These facts are not part of <see cref="CallError"/>, because applications compare errors by
/// value.</remarks>
/// <param name="Error">The error.</param>
/// <param name="Method">The name of the called method.</param>
/// <param name="Cause">The exception that made the call fail on this node, such as that of a JSON converter.</param>
internal sealed record CallFailure(CallError Error, string Method, Exception? Cause = null)
{
    /// <summary>Creates the failure of a call to a group that has no members to call.</summary>
    public static CallFailure NoMembers(GroupName group, string method) => new(
        new CallError(
            ReplyStatus.Unreachable, CallResult.Unreachable, $"This node sees no members in the group '{group}'."),
        method);
}
