using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Waits until every member of a group has newly spawned child nodes in its view. If the group is a defined
/// group, this class adds the children to it.</summary>
internal static class GroupConfirmation
{
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_undoLimit = TimeSpan.FromSeconds(2);

    /// <exception cref="SpawnFailedException">A member did not confirm, or a child exited meanwhile.</exception>
    /// <param name="context">The parent.</param>
    /// <param name="group">The group.</param>
    /// <param name="isDefined">Whether it is a defined group.</param>
    /// <param name="children">The new members.</param>
    /// <param name="limit">How long it may take.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public static async Task RunAsync(
        NodeContext context,
        IGroup group,
        bool isDefined,
        NodeProcess[] children,
        TimeSpan limit,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource late =
            new(limit > TimeSpan.Zero ? limit : TimeSpan.Zero, context.Options.TimeProvider);
        using CancellationTokenSource bound =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        Task confirmed = isDefined
            ? DefineOrUndoAsync(context, group, children, bound.Token)
            : ConfirmAsync(context, group, children, bound.Token);
        Task<int>[] ends = [.. children.Select(child => child.Exited)];
        Task first = await Task.WhenAny([confirmed, .. ends]).ConfigureAwait(false);
        if (first != confirmed)
        {
            await bound.CancelAsync().ConfigureAwait(false);
            await confirmed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            NodeProcess ended = children[Array.IndexOf(ends, first)];
            throw new SpawnFailedException(
                SpawnFailure.GroupIncomplete,
                ended.Name,
                $"The child exited before it had appeared in the views of all members of the group '{group.Name}'.",
                ended.ProcessId,
                await ended.Exited.ConfigureAwait(false),
                ended.RecentOutput,
                cause: null);
        }

        try
        {
            await confirmed.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SpawnFailedException(
                SpawnFailure.TimedOut,
                $"The new children did not appear in the views of all members of the group '{group.Name}' in "
                + "time.");
        }
    }

    /// <summary>In a live group, each member, also each child, replies when it has all children in view.</summary>
    private static async Task ConfirmAsync(
        NodeContext context, IGroup group, NodeProcess[] children, CancellationToken cancellationToken)
    {
        NodeId[] ids = [.. children.Select(child => child.Id)];
        await group.WaitForViewAsync(view => Array.TrueForAll(ids, view.Contains), cancellationToken)
            .ConfigureAwait(false);
        ViewRequest request = new(group.Name, ids);
        HashSet<NodeId> confirmed = [context.Id];
        while (true)
        {
            Member[] open = [.. group.View.Members.Where(member => !confirmed.Contains(member.Id))];
            if (open.Length == 0)
            {
                return;
            }

            context.Runtime.Post(new Introduce(ids, [.. open.Select(member => member.Id)]));
            await Task.WhenAll(open.Select(ConfirmOneAsync)).ConfigureAwait(false);
            if (!Array.TrueForAll(open, member => confirmed.Contains(member.Id)))
            {
                await Task.Delay(s_retryInterval, context.Options.TimeProvider, cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        async Task ConfirmOneAsync(Member member)
        {
            try
            {
                await context.Node.CallAsync(member, ProcessMethods.AwaitView, request, null, cancellationToken)
                    .ConfigureAwait(false);
                lock (confirmed)
                {
                    confirmed.Add(member.Id);
                }
            }
            catch (CallFailedException exception) when (exception.Status != ReplyStatus.Faulted)
            {
                // The member is slow, or has failed and will leave the view. The next round calls the remaining
                // members.
            }
            catch (CallFailedException exception)
            {
                throw Incomplete(
                    $"The member {member} of the group '{group.Name}' rejected the request to wait for the new "
                    + $"children: {exception.Error.Message}");
            }
        }
    }

    private static async Task DefineOrUndoAsync(
        NodeContext context, IGroup group, NodeProcess[] children, CancellationToken cancellationToken)
    {
        try
        {
            await DefineAsync(context, group, children, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await UndoAsync(context, group, children).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Removes the children from the definitions again. A member that does not reply in time keeps
    /// them.</summary>
    private static async Task UndoAsync(NodeContext context, IGroup group, NodeProcess[] children)
    {
        using CancellationTokenSource limit = new(s_undoLimit, context.Options.TimeProvider);
        Task removed = Task.WhenAll(children.Select(child =>
            group.RemoveFromGroupAsync(group.Name, child.Address, limit.Token).AsTask()));
        await removed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (NodeProcess child in children)
        {
            context.Node.Groups.Remove(group.Name, child.Address);
        }
    }

    /// <summary>In a defined group, each member and this node add the children to their definitions.</summary>
    private static async Task DefineAsync(
        NodeContext context, IGroup group, NodeProcess[] children, CancellationToken cancellationToken)
    {
        foreach (NodeProcess child in children)
        {
            context.Node.Groups.Add(group.Name, child.Address);
        }

        foreach (NodeProcess child in children)
        {
            GroupReply<bool> replies =
                await group.AddToGroupAsync(group.Name, child.Address, cancellationToken).ConfigureAwait(false);

            // An unreachable address has no view to update.
            if (replies.FirstOrDefault(reply => reply.Status is ReplyStatus.Faulted or ReplyStatus.TimedOut) is { } bad)
            {
                throw Incomplete(
                    $"The member {bad.Member} of the group '{group.Name}' did not add the child: {bad.Error}");
            }
        }
    }

    private static SpawnFailedException Incomplete(string message) => new(SpawnFailure.GroupIncomplete, message);
}
