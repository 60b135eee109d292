using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Waits until a node has enough members, itself included.</summary>
/// <remarks>A member counts if it answers and sees this node, too. So no process counts twice that has restarted at
/// another address, and none that a network failure has just cut off.</remarks>
/// <param name="context">The node.</param>
/// <param name="minimum">The number of members.</param>
/// <param name="query">Returns whether a member answers that it sees this node.</param>
internal sealed class MemberWait(
    NodeContext context, int minimum, Func<Member, CancellationToken, Task<bool>> query)
{
    /// <summary>The number of members that are queried beyond the missing ones, as some may not answer.</summary>
    private const int Spares = 2;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly CallOptions s_options = CallOptions.Default with { Timeout = TimeSpan.FromSeconds(2) };
    private readonly HashSet<NodeId> _confirmed = [];
    private volatile int _answering = int.MaxValue;

    public MemberWait(NodeContext context, int minimum)
        : this(context, minimum, (member, token) => QueryAsync(context, member, token))
    {
    }

    /// <summary>Gets the number of members so far.</summary>
    public int Found => Math.Min(context.Node.All.View.Members.Count, _answering);

    /// <summary>Waits.</summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node stopped.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (minimum == 1)
        {
            return;
        }

        NodeLog.AwaitsMembers(context.Logger, minimum);
        while (true)
        {
            context.ThrowIfStopping();
            GroupView view = await context.Node.All
                .WaitForViewAsync(view => view.Members.Count >= minimum, cancellationToken).ConfigureAwait(false);
            _answering = await CountAsync(view, cancellationToken).ConfigureAwait(false);
            if (_answering >= minimum)
            {
                return;
            }

            await Task.Delay(s_pause, context.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Queries members until enough have answered.</summary>
    private async Task<int> CountAsync(GroupView view, CancellationToken cancellationToken)
    {
        int count = 1 + _confirmed.Count(view.Contains);
        List<Member> others = new GroupPartners(context, context.Groups.GetOrAdd(GroupName.All))
            .Choose(prefersConnected: false).FindAll(member => !_confirmed.Contains(member.Id));
        Task<NodeId>[] queries = [.. others.Take(minimum - count + Spares).Select(FindAsync)];
        await foreach (Task<NodeId> ended in Task.WhenEach(queries).ConfigureAwait(false))
        {
            NodeId found = await ended.ConfigureAwait(false);
            if (!found.IsNone && _confirmed.Add(found) && ++count >= minimum)
            {
                break;
            }
        }

        return count;

        async Task<NodeId> FindAsync(Member member) =>
            await query(member, cancellationToken).ConfigureAwait(false) ? member.Id : NodeId.None;
    }

    /// <summary>The member replies when it has this node in view.</summary>
    private static async Task<bool> QueryAsync(
        NodeContext context, Member member, CancellationToken cancellationToken)
    {
        try
        {
            ViewRequest request = new(GroupName.All, [context.Id]);
            return await context
                .CallAsync(member.ToPeer(), ProcessMethods.AwaitView, request, s_options, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception exception)
            when (exception is CallFailedException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }
}
