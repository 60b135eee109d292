using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Implements <see cref="IGroup.StopMembersAsync"/>: it stops the other members of a group, and then this node
/// if requested.</summary>
internal sealed class GroupStop(NodeContext context, ChildTable children)
{
    private static readonly TimeSpan s_leaveTimeout = TimeSpan.FromSeconds(10);

    public async ValueTask<GroupReply<bool>> RunAsync(
        GroupView view, bool includeSelf, CancellationToken cancellationToken)
    {
        IEnumerable<Member> others =
            view.Members.Where(member => member.Id != context.Id && member.Address != context.Address);
        MemberReply<bool>[] replies = await Task.WhenAll(
            others.Select(member => StopAsync(member, cancellationToken))).ConfigureAwait(false);
        await WaitUntilLeftAsync(replies, cancellationToken).ConfigureAwait(false);
        if (includeSelf)
        {
            // Not awaited: the caller may be a handler of this node, for which disposing waits.
            _ = context.Node.DisposeAsync().AsTask();
        }

        return new GroupReply<bool>(replies);
    }

    private async Task<MemberReply<bool>> StopAsync(Member member, CancellationToken cancellationToken)
    {
        MonotonicTime started = context.Runtime.Now;
        bool stops = true;
        CallFailure? failure = null;
        if (children.Find(member) is { } child)
        {
            await child.StopAsync(grace: null, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            try
            {
                stops = await context.Node.CallAsync(member, RemoteControl.Stop, default, null, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (CallFailedException exception)
            {
                stops = false;
                failure = exception.ToFailure(RemoteControl.Stop.Name);
            }
        }

        return new MemberReply<bool>(member, stops, failure, context.Runtime.Now - started);
    }

    /// <summary>Waits until stopping members have left the view. Some may be finishing handlers for longer than the
    /// limit.</summary>
    private async Task WaitUntilLeftAsync(MemberReply<bool>[] replies, CancellationToken cancellationToken)
    {
        NodeId[] leaving = [.. replies.Where(reply => reply.HasValue).Select(reply => reply.Member.Id)];
        using CancellationTokenSource overdue = new(s_leaveTimeout, context.Options.TimeProvider);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, overdue.Token);
        try
        {
            await context.Node.All.WaitForViewAsync(view => !leaving.Any(view.Contains), limit.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
        }
    }
}
