using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Provides convenience methods for <see cref="INode"/> and <see cref="IGroup"/>.</summary>
public static class GroupExtensions
{
    /// <summary>Calls all members in parallel and returns the first result. The remaining calls are
    /// cancelled.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="group">The group.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument for every member.</param>
    /// <param name="options">The timeout; the quorum is ignored. If null, <see cref="CallOptions.Default"/>
    /// applies.</param>
    /// <param name="cancellationToken">Cancels the calls and the handlers.</param>
    /// <returns>The first result.</returns>
    /// <exception cref="CallFailedException">No member returned a result. The exception contains the first error,
    /// preferably from a member that handles the method.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static async ValueTask<TReply> CallFirstAsync<TRequest, TReply>(
        this IGroup group,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        CallOptions first = (options ?? CallOptions.Default) with { Quorum = 1 };
        MemberReply<TReply>? failed = null;
        await foreach (MemberReply<TReply> reply in
            group.CallEachAsync(method, request, first, cancellationToken).ConfigureAwait(false))
        {
            if (reply.TryGetValue(out TReply? value))
            {
                return value;
            }

            if (failed is null || (failed.Error!.LacksHandler && !reply.Error!.LacksHandler))
            {
                failed = reply;
            }
        }

        throw failed is null
            ? new CallFailedException(CallFailure.NoMembers(group.Name, method.Name))
            : new CallFailedException(failed.Failure!, failed.Member.ToPeer());
    }

    /// <summary>Registers the handler of a method that returns no value.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <param name="node">The node.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler; see <see cref="INode.Handle"/>.</param>
    /// <returns>A registration. Dispose it to remove the handler.</returns>
    /// <exception cref="InvalidOperationException">The method already has a handler.</exception>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static IDisposable Handle<TRequest>(
        this INode node,
        RpcMethod<TRequest, Nothing> method,
        Func<TRequest, CallContext, CancellationToken, ValueTask> handler)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(handler);
        return node.Handle(method, async (request, call, cancellationToken) =>
        {
            await handler(request, call, cancellationToken).ConfigureAwait(false);
            return default(Nothing);
        });
    }

    /// <summary>Waits until a group's view meets a condition.</summary>
    /// <param name="group">The group.</param>
    /// <param name="condition">The condition, which is called for each new view.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <returns>The first view that meets the condition.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node stopped while waiting.</exception>
    public static async ValueTask<GroupView> WaitForViewAsync(
        this IGroup group, Func<GroupView, bool> condition, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(condition);
        cancellationToken.ThrowIfCancellationRequested();
        if (group.View is { } present && condition(present))
        {
            return present;
        }

        await foreach (GroupViewChange change in group.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            if (condition(change.Current))
            {
                return change.Current;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw new ObjectDisposedException(
            typeof(INode).FullName, "The node shut down before the group's view met the condition.");
    }
}
